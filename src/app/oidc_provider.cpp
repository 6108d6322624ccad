#include "oidc_provider.hpp"

#include <fmt/format.h>

#include <chrono>
#include <system_error>
#include <utility>

#include "jackdaw/disk/threads.hpp"
#include "jackdaw/net/outlets.hpp"

namespace jackdaw::app {
namespace {

constexpr std::size_t oidc_requests_max = 16;
constexpr std::size_t oidc_response_bytes_max = 256 * 1024;
constexpr duration oidc_request_timeout = std::chrono::seconds(5);

error oidc_busy() { return fail(errc::busy, "too many requests to the identity provider are in progress"); }

// verify_token names the settings of a SASL listener.
error with_oidc_setting_names(error invalid, const oidc_settings& settings) {
  if (invalid.code != errc::invalid_argument) return invalid;  // the UserInfo request failed
  const std::pair<std::string_view, std::string_view> names[] = {
      {"sasl.oauthbearer.expected.issuer", "jackdaw.console.oidc.issuer.url"},
      {"sasl.oauthbearer.expected.audience", "jackdaw.console.oidc.client.id"},
      {"oauth.custom.claim.check",
       settings.claim_check.is_inherited
           ? "a listener's oauth.custom.claim.check (jackdaw.console.oidc.claim.check overrides it)"
           : "jackdaw.console.oidc.claim.check"}};
  for (const auto& [from, to] : names) {
    if (const auto at = invalid.detail.find(from); at != std::string::npos) invalid.detail.replace(at, from.size(), to);
  }
  return fail(errc::invalid_argument, "invalid ID token: " + invalid.detail);
}

result<void> check_oidc_endpoint(const std::string& url, std::string_view issuer) {
  // A remote provider must not direct requests to plaintext ports of this machine.
  if (is_https_or_loopback(url) && (!issuer.starts_with("https:") || url.starts_with("https:"))) return {};
  return fail(errc::corrupt, "the discovery document has an endpoint that is not a valid https:// URL: " +
                                 security::printable_oidc_text(url));
}

}  // namespace

void oidc_provider::discover(unique_function<void(result<security::oidc_endpoints>)> done) {
  submit([this, done = std::move(done)](bool is_admitted) mutable {
    if (!is_admitted) return done(oidc_busy());
    done(fetch_endpoints());
  });
}

void oidc_provider::redeem(security::oidc_attempt attempt, std::string code,
                           unique_function<void(result<security::verified_token>)> done) {
  submit(
      [this, attempt = std::move(attempt), code = std::move(code), done = std::move(done)](bool is_admitted) mutable {
        if (!is_admitted) return done(oidc_busy());
        done(fetch_identity(attempt, code));
      });
}

void oidc_provider::submit(unique_function<void(bool)> work) {
  // Shared, so that the work still exists if the thread cannot be started.
  const auto shared = std::make_shared<unique_function<void(bool)>>(std::move(work));
  try {
    const std::lock_guard lock(mutex_);
    running_.remove_if([](const std::future<void>& request) {
      return request.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    });
    if (!cancel_->is_cancelled() && running_.size() < oidc_requests_max) {
      running_.push_back(std::async(std::launch::async, [shared] {
        disk::configure_thread("oidc", 0);
        auto owned = std::move(*shared);  // releases the callback when the request ends
        owned(true);
      }));
      return;
    }
  } catch (const std::system_error&) {
    return (*shared)(false);  // the process has reached its thread limit
  }
  (*shared)(false);
}

void oidc_provider::stop() {
  cancel_->cancel();
  std::list<std::future<void>> remaining;  // its destructor joins the threads, after the lock is released
  const std::lock_guard lock(mutex_);
  remaining.swap(running_);
}

// Redirects are not followed, because their targets have not been checked.
result<net::http_answer> oidc_provider::send(const std::string& url, net::http_question request,
                                             std::string credentials) const {
  auto address = net::parse_web_address(url);
  if (!address) return fail(errc::unreachable, address.error().detail);
  address->login = std::move(credentials);
  request.target = address->path;
  request.headers.emplace_back("Accept", "application/json");
  net::http_client client(std::move(*address), {.patience = oidc_request_timeout,
                                                .body_bytes_max = oidc_response_bytes_max,
                                                .tls = settings_.tls,
                                                .bytes_per_second_min = oidc_response_bytes_max,
                                                .cancel = cancel_});
  auto response = client.ask(request);
  if (!response) return fail(errc::unreachable, fmt::format("request to {} failed: {}", url, response.error().detail));
  return response;
}

result<std::string> oidc_provider::fetch(const std::string& url) const {
  auto response = send(url, {}, {});
  if (!response) return response.error();
  if (response->status != 200)
    return fail(errc::unreachable, fmt::format("{} returned HTTP status {}", url, response->status));
  return std::move(response->body);
}

result<security::oidc_endpoints> oidc_provider::fetch_endpoints() const {
  const auto& issuer = settings_.client.issuer;
  const auto document = fetch(issuer + (issuer.ends_with('/') ? "" : "/") + ".well-known/openid-configuration");
  if (!document) return document.error();
  auto endpoints = security::parse_oidc_discovery(*document, issuer);
  if (!endpoints) return endpoints;
  for (const auto& url : {endpoints->authorization, endpoints->token, endpoints->jwks}) {
    if (const auto checked = check_oidc_endpoint(url, issuer); !checked) return checked.error();
  }
  return endpoints;
}

result<std::string> oidc_provider::fetch_userinfo(const std::string& url, const std::string& access_token) const {
  const auto unknown = [](std::string_view why) {
    return fail(errc::unreachable,
                fmt::format("the user's name or groups are unknown, because the ID token lacks that claim and the "
                            "UserInfo request failed: {}",
                            why));
  };
  if (const auto checked = check_oidc_endpoint(url, settings_.client.issuer); !checked)
    return unknown(checked.error().detail);
  if (access_token.empty()) return unknown("the token response has no valid access_token");
  net::http_question request;
  request.headers.emplace_back("Authorization", "Bearer " + access_token);
  auto response = send(url, std::move(request), {});
  if (!response) return unknown(response.error().detail);
  if (response->status != 200)
    return unknown(security::describe_oauth_error(response->status, response->body, access_token));
  return std::move(response->body);
}

result<security::verified_token> oidc_provider::fetch_identity(const security::oidc_attempt& attempt,
                                                               const std::string& code) const {
  const auto endpoints = fetch_endpoints();
  if (!endpoints) return endpoints.error();
  const auto form = security::make_oidc_token_request(settings_.client, *endpoints, attempt, code);
  net::http_question request{.method = "POST", .body = form.body};
  request.headers.emplace_back("Content-Type", "application/x-www-form-urlencoded");
  const auto response = send(endpoints->token, std::move(request), form.basic_credentials);
  if (!response) return response.error();
  const auto tokens = security::parse_oidc_token_response(response->status, response->body, settings_.client.secret);
  if (!tokens) return tokens.error();
  const auto key_set = fetch(endpoints->jwks);
  if (!key_set) return key_set.error();
  auto keys = security::issuer_keys::parse(*key_set);
  if (!keys) return fail(errc::corrupt, "invalid JWKS: " + keys.error().detail);

  security::token_rules rules;
  rules.keys_url = endpoints->jwks;  // never empty, so unsigned tokens are rejected
  rules.source->put(std::move(*keys));
  rules.issuer = settings_.client.issuer;
  rules.audiences = {settings_.client.id};
  rules.authorized_party = settings_.client.id;
  rules.nonce = attempt.nonce;
  rules.subject_claim = settings_.principal_claim;
  rules.groups_claim = settings_.groups_claim;
  rules.requires_groups = settings_.requires_groups;
  if (!endpoints->userinfo.empty())
    rules.fetch_userinfo = [&] { return fetch_userinfo(endpoints->userinfo, tokens->access); };
  rules.claim_check = settings_.claim_check.filter;
  auto verified = security::verify_token(tokens->id, rules, net::system_now().wall);
  if (!verified) return with_oidc_setting_names(verified.error(), settings_);
  return verified;
}

}  // namespace jackdaw::app
