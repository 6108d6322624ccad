// The slow parts of connecting to a link's source. They are separate because the simulator has no TLS or HTTP.
#pragma once

#include <memory>
#include <string>

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/link/settings.hpp"
#include "jackdaw/security/gssapi_client.hpp"

namespace jackdaw::net {

class tls_context;

struct prepared_security {
  std::shared_ptr<const tls_context> tls;  // null: plaintext
  std::string token;                       // from the OAuth token endpoint, if there is one
  std::shared_ptr<security::gss_initiator> kerberos = {};
};

inline bool uses_token_endpoint(const link::source_security& security) noexcept {
  return security.mechanism == "OAUTHBEARER" && !security.oauth_endpoint.empty();
}

// Used on one shard. The callbacks run on that shard.
class source_setup {
 public:
  using prepared_function = unique_function<void(const result<prepared_security>&)>;

  // `done` runs inside the call if the result is cached.
  virtual void prepare(const std::shared_ptr<const link::source_security>& security, prepared_function done) = 0;
  // The source has rejected the token, so it should not be cached until it expires.
  virtual void reject_token(const std::shared_ptr<const link::source_security>& security) = 0;
  // Runs `work` on another thread without delaying the lookups of this cluster's nodes.
  virtual void run_lookup(unique_function<void()> work, unique_function<void()> done) = 0;
  // Runs `work` on a worker: the source chooses SCRAM's iteration count.
  virtual void run_sasl_step(unique_function<void()> work, unique_function<void()> done) = 0;
  // For a connection to a node of this cluster. `work` gets its own thread, which neither waits for links nor delays a
  // shutdown.
  virtual void run_node_sasl_step(unique_function<void()> work, unique_function<void()> done) = 0;

 protected:
  ~source_setup() = default;
};

}  // namespace jackdaw::net
