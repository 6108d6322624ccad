// A run of two clusters, in which the second mirrors the first and an operator switches over by the scenario's plan.
#pragma once

#include "world.hpp"

namespace jackdaw::sim {

run_outcome run_linked(const run_plan& plan, world& first);

}  // namespace jackdaw::sim
