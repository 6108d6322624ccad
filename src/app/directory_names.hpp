// Settings are decoded to UTF-8, but a directory keeps the bytes of the name that it was created with.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/base/result.hpp"

namespace jackdaw::app {

// Fails if a node's data is under one of these names in another encoding, because the node would start without it.
result<void> check_directory_encodings(const std::vector<std::string>& directories);

}  // namespace jackdaw::app
