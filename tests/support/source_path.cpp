#include "support/source_path.hpp"

namespace jackdaw::testing {

std::string source_path(std::string_view relative) { return JACKDAW_SOURCE_DIR "/" + std::string(relative); }

}  // namespace jackdaw::testing
