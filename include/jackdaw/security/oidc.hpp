// The messages of an OpenID Connect client that uses the authorization code flow with PKCE (RFC 7636).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::security {

struct oidc_client {
  std::string issuer;
  std::string id;
  std::string secret;
  std::string redirect_uri;
  std::string scope;  // separated by spaces
};

class claim_filter;

// The filter that ID tokens must satisfy.
struct oidc_claim_check {
  std::string text{};
  std::shared_ptr<const claim_filter> filter{};  // null: none
  bool is_inherited = false;
};

// A non-empty `own` filter replaces the filters of the listeners, all of which apply otherwise.
result<oidc_claim_check> make_oidc_claim_check(std::string_view own,
                                               const std::vector<std::shared_ptr<const claim_filter>>& of_listeners);

struct oidc_endpoints {
  std::string authorization;
  std::string token;
  std::string jwks;
  std::string userinfo;               // empty: the provider has none
  bool needs_secret_in_body = false;  // the provider does not support HTTP Basic authentication
};

// One sign-in, from the redirect to the provider until the browser returns.
struct oidc_attempt {
  std::string state;
  std::string nonce;
  std::string code_verifier;
  std::string return_to;  // a view of the console, such as "#/topics"
};

// Stores an attempt in a signed cookie, so that any broker can complete it.
class oidc_state_signer {
 public:
  oidc_state_signer(std::string_view cluster_key, std::string_view configured_secret);

  // Differs between clusters, because browsers send a host's cookies to all of its ports.
  std::string cookie_name() const;
  // Drops a `return_to` that is not a view of the console.
  std::string sign(std::string_view random, std::string_view return_to, timestamp_ms expires) const;
  // Nothing if the cookie is invalid or has expired.
  std::optional<oidc_attempt> verify(std::string_view cookie, timestamp_ms now) const;

 private:
  std::string derive(std::string_view purpose, std::string_view text) const;

  std::string key_;
};

// Fails unless the discovery document belongs to `issuer`.
result<oidc_endpoints> parse_oidc_discovery(std::string_view json, std::string_view issuer);
std::string oidc_authorization_url(const oidc_client& client, const oidc_endpoints& endpoints,
                                   const oidc_attempt& attempt);
// Compares in constant time.
bool matches_oidc_state(const oidc_attempt& attempt, std::string_view state) noexcept;

struct oidc_token_request {
  std::string body;
  std::string basic_credentials;  // "id:secret"; empty if they are in the body
};
oidc_token_request make_oidc_token_request(const oidc_client& client, const oidc_endpoints& endpoints,
                                           const oidc_attempt& attempt, std::string_view code);

struct oidc_tokens {
  std::string id;
  std::string access;  // empty unless it is valid in an HTTP header
};
result<oidc_tokens> parse_oidc_token_response(int status, std::string_view json, std::string_view client_secret);

// The status, `error` and `error_description` of a failed response (RFC 6749, 5.2), without the secret.
std::string describe_oauth_error(int status, std::string_view json, std::string_view secret);

// Untrusted text for a log line: truncated, and in printable ASCII.
std::string printable_oidc_text(std::string_view text);

}  // namespace jackdaw::security
