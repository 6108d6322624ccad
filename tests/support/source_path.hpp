#pragma once

#include <string>
#include <string_view>

namespace jackdaw::testing {

// The absolute path of a file in the repository.
std::string source_path(std::string_view relative);

}  // namespace jackdaw::testing
