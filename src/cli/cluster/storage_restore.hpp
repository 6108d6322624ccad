// jackdaw storage restore
#pragma once

#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_storage_restore(command noun, context& ctx);

}  // namespace jackdaw::cli
