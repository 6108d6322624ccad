// How the console identifies its callers. The process implements it with the credentials that Kafka clients use.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "jackdaw/broker/shard.hpp"
#include "jackdaw/http/message.hpp"
#include "jackdaw/security/http_credentials.hpp"

namespace jackdaw::console {

enum class authentication_method : std::uint8_t { password, token, certificate, oidc };

struct identity {
  broker::outside_caller caller;
  std::optional<authentication_method> method = {};  // none: anonymous
  std::optional<timestamp_ms> session_expires = {};  // none: the request is not part of a session
};

struct session_cookie {
  std::string name;
  std::string value = {};
  duration lifetime = {};
};

struct authenticated {
  identity user;
  std::optional<session_cookie> cookie = {};  // for the browser to store
  bool is_revocation_pending = false;         // after a sign-out that other brokers do not know of yet
};

// The console never asks a browser for HTTP authentication, so its Authorization header is usually meant for a proxy.
inline bool is_browser_request(const http::request& request) noexcept {
  return request.header("sec-fetch-site") != nullptr || request.header("referer") != nullptr;
}

// For any thread, while the node serves clients. Callbacks can run on a shard's thread and must not block.
class authenticator {
 public:
  using outcome = std::variant<authenticated, http::response>;
  using callback = unique_function<void(outcome)>;

  virtual ~authenticator() = default;

  virtual bool is_required() const noexcept = 0;
  virtual const std::vector<authentication_method>& methods() const noexcept = 0;
  // By the Authorization header, the session cookie or the client certificate, in this order. A browser's session
  // cookie comes first.
  virtual void authenticate(const http::request& request, callback done) = 0;
  virtual void sign_in(security::http_credentials credentials, std::string address, callback done) = 0;
  virtual void sign_out(const http::request& request, callback done) = 0;
};

}  // namespace jackdaw::console
