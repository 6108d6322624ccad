// Signs console users in with OpenID Connect. Shard 0 checks cookies and user names; the provider's requests have
// their own threads.
#pragma once

#include <string>
#include <string_view>

#include "console_authenticator.hpp"
#include "oidc_provider.hpp"

namespace jackdaw::app {

class oidc_sign_in final : public console::oidc_flow {
 public:
  // The references outlive this object.
  oidc_sign_in(const oidc_settings& settings, const console::public_url& url, broker::node& node,
               broker::node_host& host, console_authenticator& sessions);

  const console::public_url& console_url() const noexcept override { return url_; }
  void start(std::string return_to, std::string address, start_callback done) override;
  void finish(console::oidc_response response, std::string cookies, std::string address, finish_callback done) override;
  void stop() override { provider_.stop(); }

 private:
  struct pending_sign_in {
    std::string address;
    finish_callback done;
    std::string user = {};
    console::oidc_result outcome = {};
  };

  // These run on shard 0.
  security::oidc_state_signer signer() const;
  void redeem(const console::oidc_response& response, std::string_view cookies, pending_sign_in sign_in);
  void admit(result<security::verified_token> token, pending_sign_in sign_in);
  std::string_view name_conflict(const std::string& user) const;
  void reject(pending_sign_in& sign_in, std::string_view code, std::string_view reason) const;
  void log_failure(std::string_view address, std::string_view user, std::string_view reason) const;

  const oidc_settings& settings_;
  const console::public_url& url_;
  broker::node& node_;
  broker::node_host& host_;
  console_authenticator& sessions_;
  const std::string session_secret_;
  oidc_provider provider_;  // last, because its threads use the other members
};

}  // namespace jackdaw::app
