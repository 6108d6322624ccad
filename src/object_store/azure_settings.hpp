// The broker's settings and the Azure environment variables, resolved and validated without I/O.
#pragma once

#include <string>
#include "renewing_credentials.hpp"

namespace jackdaw::store {

struct azure_settings : http_settings {
  std::string account;  // can be empty unless `shared_key` is set
  std::string container;
  std::string prefix;  // empty, or ends with '/'
  net::web_address endpoint;
  std::uint32_t page_size = 0;

  // At most one of the two is set. Without either, requests carry an access token.
  std::string shared_key;  // decoded
  std::string sas_token;   // an encoded query
  std::string source;      // of that secret, for messages
};

result<azure_settings> resolve_azure_settings(const remote_storage_config& config, const variables& environment);

// Tokens of the workload identity, the client secret or the managed identity, in that order of precedence.
token_source azure_token_source(notice_function notice);
// The backoff_rule of Azure's metadata service.
std::optional<duration> azure_metadata_backoff(int status, int failures);

}  // namespace jackdaw::store
