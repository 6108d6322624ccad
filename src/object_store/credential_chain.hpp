// The standard AWS credential providers.
#pragma once

#include "credentials.hpp"
#include "http_pool.hpp"

namespace jackdaw::store {

// The first provider that is configured decides. Its failure is an error, because the next provider would silently
// authenticate as another principal. Used by one thread at a time.
class credential_chain {
 public:
  credential_chain(const s3_settings& settings, http_pool& http) : settings_(settings), http_(http) {}

  // Reads files again on every call, because they are rotated.
  result<credentials> load();

 private:
  result<credentials> from_web_identity(const std::string& token_file);
  result<std::optional<credentials>> from_shared_file();
  result<credentials> from_container(const net::web_address& address);
  result<credentials> from_instance_metadata();
  // The body of a 200 response. `secret` is removed from errors.
  result<std::string> fetch(const net::web_address& server, net::http_question request, duration timeout,
                            std::string_view secret);
  std::string env(std::string_view name) const { return variable(settings_.environment, {name}); }

  const s3_settings& settings_;
  http_pool& http_;
  bool has_used_shared_file_ = false;
};

// The ECS or EKS Pod Identity endpoint, if the environment specifies one.
result<std::optional<net::web_address>> container_endpoint(const variables& environment);

}  // namespace jackdaw::store
