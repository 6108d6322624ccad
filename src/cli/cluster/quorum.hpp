// The subcommands of `quorum` that have their own file.
#pragma once

#include "jackdaw/admin/quorum.hpp"
#include "kit/command_line.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

void add_quorum_recover(command noun, context& ctx);

}  // namespace jackdaw::cli
