// Hides the credentials that a URL contains, so that it can be shown.
#pragma once

#include <string>
#include <string_view>

namespace jackdaw {

// Replaces the user information, and the values of query parameters such as `client_secret`, with "***". The URL may be
// malformed or lack a scheme.
std::string hide_url_secrets(std::string url);

// The same if the value of this setting is a URL. Other values are returned unchanged.
std::string hide_url_secrets_in_setting(std::string_view key, std::string value);

}  // namespace jackdaw
