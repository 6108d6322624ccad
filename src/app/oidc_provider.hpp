// Requests to the OpenID Connect provider. Sign-ins are rare, so each one reads the discovery document and the signing
// keys again. Nothing is cached, and no thread exists between sign-ins.
#pragma once

#include <future>
#include <list>
#include <memory>
#include <mutex>
#include <string>

#include "jackdaw/net/cancellation.hpp"
#include "jackdaw/net/http_client.hpp"
#include "jackdaw/security/web_tokens.hpp"
#include "oidc_settings.hpp"

namespace jackdaw::app {

// For any thread. A callback runs on the request's own thread, or immediately with errc::busy.
class oidc_provider {
 public:
  // `settings` outlive this object.
  explicit oidc_provider(const oidc_settings& settings) : settings_(settings) {}
  ~oidc_provider() { stop(); }

  void discover(unique_function<void(result<security::oidc_endpoints>)> done);
  // Exchanges the authorization code for an ID token, and verifies the token. errc::invalid_argument: the code or the
  // token is invalid. Any other error means that the provider is unavailable.
  void redeem(security::oidc_attempt attempt, std::string code,
              unique_function<void(result<security::verified_token>)> done);
  void stop();

 private:
  void submit(unique_function<void(bool is_admitted)> work);

  // These block.
  result<net::http_answer> send(const std::string& url, net::http_question request, std::string credentials) const;
  result<std::string> fetch(const std::string& url) const;
  result<security::oidc_endpoints> fetch_endpoints() const;
  result<std::string> fetch_userinfo(const std::string& url, const std::string& access_token) const;
  result<security::verified_token> fetch_identity(const security::oidc_attempt& attempt, const std::string& code) const;

  const oidc_settings& settings_;
  const std::shared_ptr<net::cancellation> cancel_ = std::make_shared<net::cancellation>();
  std::mutex mutex_;
  std::list<std::future<void>> running_;
};

}  // namespace jackdaw::app
