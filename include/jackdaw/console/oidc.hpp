// Single sign-on with OpenID Connect, as the console's routes use it. The process implements it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"
#include "jackdaw/console/authenticator.hpp"

namespace jackdaw::console {

// Below /api/v1. Both are siblings of /session, so that browsers give all cookies the same default path.
inline constexpr std::string_view oidc_start_path = "/oidc-sign-in";
inline constexpr std::string_view oidc_callback_path = "/oidc-callback";

struct public_url {
  std::string text;    // ends with a slash
  std::string origin;  // as browsers send it: "https://kafka.example.com"
};

struct oidc_redirect {
  std::string authorization_url;
  session_cookie state;
};

// The query parameters with which the provider sends the browser back.
struct oidc_response {
  std::string code;
  std::string state;
  std::string error;
  std::string error_description;
  std::string issuer;
};

struct oidc_result {
  std::string_view error = {};  // a code that the sign-in form explains; empty after a success
  std::string return_to = {};
  std::optional<session_cookie> used_state = {};  // to delete
  std::optional<session_cookie> session = {};
};

// For any thread, while the node serves clients. Callbacks can run on a shard's thread and must not block.
class oidc_flow {
 public:
  using start_callback = unique_function<void(result<oidc_redirect>)>;
  using finish_callback = unique_function<void(oidc_result)>;

  virtual ~oidc_flow() = default;

  virtual const public_url& console_url() const noexcept = 0;
  virtual void start(std::string return_to, std::string address, start_callback done) = 0;
  virtual void finish(oidc_response response, std::string cookies, std::string address, finish_callback done) = 0;
  // Aborts the requests to the provider and waits for them. Call it before the shards stop.
  virtual void stop() = 0;
};

}  // namespace jackdaw::console
