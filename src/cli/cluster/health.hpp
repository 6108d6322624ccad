// jackdaw health, which is a verb without a noun.
#pragma once

#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_health(command app, context& ctx);

}  // namespace jackdaw::cli
