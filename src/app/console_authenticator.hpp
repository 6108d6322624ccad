// Authenticates console requests with the credentials and rate limits of the other HTTP listeners, and adds sessions.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http_admission.hpp"
#include "jackdaw/console/authenticator.hpp"
#include "jackdaw/security/session.hpp"

namespace jackdaw::app {

class console_authenticator final : public console::authenticator {
 public:
  // Both outlive this object.
  console_authenticator(const broker::server_info& server, const http_admission& admission);

  const std::vector<console::authentication_method>& methods() const noexcept override { return methods_; }
  void authenticate(const http::request& request, callback done) override;
  void sign_in(security::http_credentials credentials, std::string address, callback done) override;
  void sign_out(const http::request& request, callback done) override;

 private:
  struct session {
    security::session_claims claims;
    console::identity user;
  };

  // These run on the thread of `logins`.
  security::session_signer signer(http_logins& logins) const;
  std::optional<session> find_session(http_logins& logins, std::string_view cookies) const;
  std::optional<console::identity> user_of(http_logins& logins, const security::session_claims& claims) const;
  outcome start_session(http_logins& logins, security::session_claims claims, std::string_view credential,
                        const http_logins::login& login) const;

  const http_admission& admission_;
  const http_rules rules_;
  const std::vector<console::authentication_method> methods_;
  const std::int64_t session_timeout_ms_;
  const std::string session_secret_;
  security::revoked_sessions revoked_;
};

}  // namespace jackdaw::app
