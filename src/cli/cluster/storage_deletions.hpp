// jackdaw storage deletions|purge
#pragma once

#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_storage_deletions(command noun, context& ctx);

}  // namespace jackdaw::cli
