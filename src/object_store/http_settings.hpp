// The connection settings that all HTTP stores share, resolved and validated without I/O.
#pragma once

#include <map>
#include <string>
#include "jackdaw/net/http_client.hpp"
#include "text.hpp"

namespace jackdaw::store {

struct http_settings {
  std::string ca_file;
  net::proxy_settings proxy;
  duration timeout{};
  variables environment;
};

// `server` is the store's address. An invalid HTTPS_PROXY is an error only if it would apply to that address.
result<http_settings> resolve_http_settings(const remote_storage_config& config, const variables& environment,
                                            const net::web_address& server);

struct bucket_location {
  std::string bucket;  // not validated, because each store has its own rules
  std::string prefix;  // empty, or ends with '/'
};
// Splits SCHEME://BUCKET/PREFIX.
result<bucket_location> parse_store_url(std::string_view url);

// Omits the value, which can contain a misplaced secret.
error invalid_setting(std::string_view name, std::string_view expected);
// `name` is the setting or variable, for errors. The result's path has no trailing '/'.
result<net::web_address> parse_endpoint(std::string_view name, const std::string& url);

using query_parameters = std::map<std::string, std::string>;
// Sorted and encoded, as a signature requires. It also encodes a form.
std::string encode_query(const query_parameters& parameters);

}  // namespace jackdaw::store
