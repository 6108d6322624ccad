// How a verb fails: one line that says what to do next, and an exit status that scripts can use.
#pragma once

#include "admin_names.hpp"

namespace jackdaw::cli {

using exit_status = failure_kind;

// Standard output takes no more.
inline failure output_lost() { return {exit_status::failed, "cannot write to standard output"}; }

}  // namespace jackdaw::cli
