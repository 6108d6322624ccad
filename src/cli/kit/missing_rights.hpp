// Where a right is missing: how whoever runs the cluster finds out which.
#pragma once

#include "context.hpp"

namespace jackdaw::cli {

// Adds the command that says what to add, if `why` is a refusal for a missing right.
failure with_way_to_rights(context& ctx, failure why);

}  // namespace jackdaw::cli
