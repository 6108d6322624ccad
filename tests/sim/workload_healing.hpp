// The workload that gives self-healing work to do, and checks its moves (docs/development/simulator.md).
#pragma once

#include "workload.hpp"

namespace jackdaw::sim {

extern const workload_kind healing_workload;

}  // namespace jackdaw::sim
