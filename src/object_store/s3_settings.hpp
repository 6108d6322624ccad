// The broker's settings and the AWS environment variables, resolved and validated without I/O.
#pragma once

#include <optional>
#include <string>
#include "credentials.hpp"
#include "jackdaw/net/http_client.hpp"

namespace jackdaw::store {

struct s3_settings {
  std::string bucket;
  std::string prefix;                        // empty, or ends with '/'
  std::optional<net::web_address> endpoint;  // nothing: Amazon S3
  std::string region;
  bool is_path_style = false;
  std::optional<credentials> fixed_credentials;
  std::string ca_file;
  std::optional<net::web_address> proxy;
  duration timeout{};
  variables environment;
};

result<s3_settings> resolve_s3_settings(const remote_storage_config& config, const variables& environment);

// `name` is the setting or variable, for errors. The result's path has no trailing '/'.
result<net::web_address> parse_endpoint(std::string_view name, const std::string& url);
net::web_address aws_endpoint(std::string_view service, const std::string& region);
// An object's path is the result's path, '/' and the key.
net::web_address bucket_address(const s3_settings& settings, const std::string& region);
// The Host header. It omits a default port, which some load balancers would remove after it was signed.
std::string authority_of(const net::web_address& server);
std::optional<net::web_address> proxy_for(const s3_settings& settings, const net::web_address& server);
bool is_valid_region(std::string_view region);

}  // namespace jackdaw::store
