// Base64 with the standard alphabet and padding (RFC 4648).
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace jackdaw::security {

std::string to_base64(std::string_view bytes);
// Nothing if the text is invalid or lacks its padding.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace jackdaw::security
