// jackdaw storage check-remote
#pragma once

#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_storage_check_remote(command noun, context& ctx);

}  // namespace jackdaw::cli
