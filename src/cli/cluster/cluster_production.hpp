// jackdaw cluster explain --production
#pragma once

#include <string>
#include <vector>

#include "kit/context.hpp"

namespace jackdaw::cli {

// Prints the results, and throws if a check that is not in `skipped` failed or could not run.
void explain_production(context& ctx, const std::vector<std::string>& skipped);

}  // namespace jackdaw::cli
