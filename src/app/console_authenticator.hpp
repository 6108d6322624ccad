// Authenticates console requests with the credentials of Kafka clients, and manages sessions.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http_admission.hpp"
#include "jackdaw/broker/session_revoker.hpp"
#include "jackdaw/console/authenticator.hpp"
#include "jackdaw/security/session.hpp"

namespace jackdaw::app {

class console_authenticator final : public console::authenticator {
 public:
  // The node and its host outlive this object. `oidc_settings` is empty if single sign-on is disabled.
  console_authenticator(broker::node& node, broker::node_host& host, const http_rules& rules,
                        std::string oidc_settings);

  bool is_required() const noexcept override { return rules_.has_logins; }
  const std::vector<console::authentication_method>& methods() const noexcept override { return methods_; }
  void authenticate(const http::request& request, callback done) override;
  void sign_in(security::http_credentials credentials, std::string address, callback done) override;
  void sign_out(const http::request& request, callback done) override;
  // Starts a session for a user whose OpenID Connect ID token was verified. The session ends at `expires` at the
  // latest. `groups` are sorted and distinct.
  void start_oidc_session(std::string subject, std::vector<std::string> groups, std::optional<timestamp_ms> expires,
                          callback done);

 private:
  struct session {
    security::session_claims claims;
    console::identity user;
  };

  // These, logins_ and revoked_ belong to shard 0.
  security::session_signer signer() const;
  std::optional<session> verify_cookie(std::string_view cookies) const;  // even if it is revoked or expired
  bool may_be_revoked_elsewhere(const security::session_claims& claims) const;
  std::optional<session> find_session(std::string_view cookies) const;
  std::optional<console::identity> user_of(const security::session_claims& claims) const;
  std::optional<std::string> credential_of(const security::session_claims& claims) const;
  outcome start_session(security::session_claims claims, std::string_view credential,
                        const http_logins::login& login) const;

  broker::node_host& host_;
  http_logins logins_;
  const http_rules rules_;
  const std::vector<console::authentication_method> methods_;
  const std::int64_t session_timeout_ms_;
  const std::string session_secret_;
  const std::string session_id_prefix_;  // random; identifies the sessions that this process issued
  // Session signatures cover these settings, so a session ends when they change.
  const std::string bearer_settings_;
  const std::string oidc_settings_;  // empty: OpenID Connect is disabled
  mutable security::session_group_names group_names_;
  broker::session_revoker revoked_{logins_.shard()};
};

}  // namespace jackdaw::app
