// jackdaw export, jackdaw apply
#pragma once

#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_manifest_commands(command app, context& ctx);

}  // namespace jackdaw::cli
