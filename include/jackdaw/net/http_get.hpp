// One file from a web server, for what settings name by a URL.
#pragma once

#include <string>

#include "jackdaw/net/http_client.hpp"

namespace jackdaw::net {

using http_get_options = http_client_options;

// The body behind http://, https:// or file://. Waits: not on a shard. Follows a few redirections,
// but none from https to http; another status than 200 is an error.
result<std::string> http_get(const std::string& url, const http_get_options& options = {});

}  // namespace jackdaw::net
