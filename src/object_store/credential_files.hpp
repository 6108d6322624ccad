// Files with secrets: the shared credentials file (~/.aws/credentials) and token files.
#pragma once

#include <optional>
#include <string>
#include "credentials.hpp"

namespace jackdaw::store {

// Nothing if the profile is absent or has no settings for credentials. Errors never quote the text.
result<std::optional<credentials>> parse_profile(std::string_view text, const std::string& profile,
                                                 const std::string& path);

result<std::string> read_token_file(const std::string& path);

}  // namespace jackdaw::store
