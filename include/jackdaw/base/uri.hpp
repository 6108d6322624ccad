// Percent-encoding for paths, queries and forms.
#pragma once

#include <string>
#include <string_view>

namespace jackdaw {

// Encodes everything except RFC 3986's unreserved characters and those in `kept`, which must not contain '%'.
std::string uri_encode(std::string_view text, std::string_view kept = {});

}  // namespace jackdaw
