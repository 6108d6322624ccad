// jackdaw storage
#pragma once

#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_storage(command app, context& ctx);

}  // namespace jackdaw::cli
