#include "oidc_sign_in.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/broker/http_audit.hpp"
#include "jackdaw/broker/known_users.hpp"
#include "jackdaw/net/outlets.hpp"
#include "jackdaw/security/access.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

constexpr shard_id oidc_shard{0};  // other shards can stall on a data disk
constexpr std::int64_t oidc_state_lifetime_ms = 600'000;

}  // namespace

oidc_sign_in::oidc_sign_in(const oidc_settings& settings, const console::public_url& url, broker::node& node,
                           broker::node_host& host, console_authenticator& sessions)
    : settings_(settings),
      url_(url),
      node_(node),
      host_(host),
      sessions_(sessions),
      session_secret_(setting<std::string>(node.info().config, "jackdaw.console.session.secret")),
      provider_(settings) {}

void oidc_sign_in::start(std::string return_to, std::string address, start_callback done) {
  provider_.discover([this, return_to = std::move(return_to), address = std::move(address),
                      done = std::move(done)](result<security::oidc_endpoints> endpoints) mutable {
    host_.run_at(
        oidc_shard, [this, return_to = std::move(return_to), address = std::move(address), done = std::move(done),
                     endpoints = std::move(endpoints), random = random_secret()]() mutable {
          if (!endpoints) {
            log_failure(address, {}, endpoints.error().detail);
            return done(endpoints.error());
          }
          const auto now = net::system_now().wall;
          const auto key = signer();
          auto cookie = key.sign(random, return_to, timestamp_ms{now.value + oidc_state_lifetime_ms});
          auto url = security::oidc_authorization_url(settings_.client, *endpoints, key.verify(cookie, now).value());
          done(console::oidc_redirect{std::move(url),
                                      {key.cookie_name(), std::move(cookie), duration_of_ms(oidc_state_lifetime_ms)}});
        });
  });
}

void oidc_sign_in::finish(console::oidc_response response, std::string cookies, std::string address,
                          finish_callback done) {
  host_.run_at(oidc_shard, [this, response = std::move(response), cookies = std::move(cookies),
                            sign_in = pending_sign_in{std::move(address), std::move(done)}]() mutable {
    redeem(response, cookies, std::move(sign_in));
  });
}

security::oidc_state_signer oidc_sign_in::signer() const {
  return {broker::session_key_of(node_.at(oidc_shard)), session_secret_};
}

void oidc_sign_in::redeem(const console::oidc_response& response, std::string_view cookies, pending_sign_in sign_in) {
  const auto key = signer();
  auto attempt = key.verify(http::find_cookie(cookies, key.cookie_name()), net::system_now().wall);
  if (!attempt) return reject(sign_in, "invalid_state", "the state cookie is missing, invalid or expired");
  // The cookie is kept after a mismatch, so that a forged link cannot abort a sign-in in progress.
  if (!security::matches_oidc_state(*attempt, response.state))
    return reject(sign_in, "invalid_state", "the state parameter does not match the state cookie");
  sign_in.outcome.return_to = attempt->return_to;
  sign_in.outcome.used_state = console::session_cookie{key.cookie_name()};
  if (!response.issuer.empty() && response.issuer != settings_.client.issuer)  // RFC 9207
    return reject(sign_in, "rejected", "the iss parameter does not match jackdaw.console.oidc.issuer.url");
  if (!response.error.empty() || response.code.empty()) {
    const auto description = security::printable_oidc_text(response.error_description);
    return reject(sign_in, "denied",
                  "the identity provider returned the error \"" + security::printable_oidc_text(response.error) +
                      "\" instead of an authorization code" + (description.empty() ? "" : ": ") + description);
  }
  provider_.redeem(std::move(*attempt), response.code,
                   [this, sign_in = std::move(sign_in)](result<security::verified_token> token) mutable {
                     host_.run_at(oidc_shard, [this, token = std::move(token), sign_in = std::move(sign_in)]() mutable {
                       admit(std::move(token), std::move(sign_in));
                     });
                   });
}

void oidc_sign_in::admit(result<security::verified_token> token, pending_sign_in sign_in) {
  if (!token) {
    const bool is_invalid = token.error().code == errc::invalid_argument;
    return reject(sign_in, is_invalid ? "rejected" : "unavailable", token.error().detail);
  }
  const auto user = settings_.principal_prefix + token->subject;
  if (std::ranges::any_of(user, [](char c) { return static_cast<unsigned char>(c) < 0x20; }))
    return reject(sign_in, "rejected", "the user name contains a control character");
  sign_in.user = user;
  if (const auto conflict = name_conflict(user); !conflict.empty()) {
    return reject(sign_in, "rejected",
                  "the user name " + std::string(conflict) + "; change jackdaw.console.oidc.principal.prefix");
  }
  // An ID token only proves the sign-in, and often expires within minutes, so its lifetime does not limit the session.
  const timestamp_ms expires{net::system_now().wall.value + settings_.session_timeout_ms};
  sessions_.start_oidc_session(
      user, std::move(token->groups), expires,
      [this, profile = token->profile, sign_in = std::move(sign_in)](console::authenticator::outcome started) mutable {
        if (const auto* rejection = std::get_if<http::response>(&started))
          return reject(sign_in, "rejected", rejection->error_message);
        auto& session = std::get<console::authenticated>(started);
        session.user.caller.address = sign_in.address;
        auto who = broker::audit_actor_of(session.user.caller, audit::access_path::console, "CONSOLE");
        who.identity = {profile.name, profile.email, profile.preferred_username, profile.oid};
        broker::audit_http_authentication(node_.at(oidc_shard), who);
        sign_in.outcome.session = session.cookie;
        sign_in.done(std::move(sign_in.outcome));
      });
}

// Empty if the provider's user can have this name.
std::string_view oidc_sign_in::name_conflict(const std::string& user) const {
  const auto& server = node_.info();
  const auto has_plain_user = [&user](const security::login_policy& policy) { return policy.users.contains(user); };
  if (std::ranges::any_of(server.login_policies, has_plain_user) ||
      !broker::passwords_of(node_.at(oidc_shard), user).empty())
    return "belongs to a SCRAM or PLAIN user";
  // A name with the prefix appears in super.users only on purpose.
  if (!settings_.principal_prefix.empty()) return {};
  if (std::ranges::count(security::parse_super_users(server.config.super_users), "User:" + user) != 0)
    return "belongs to a super user";
  if (user == "ANONYMOUS" || user == "*" || user.find("CN=") != std::string::npos)
    return "is reserved, or is a certificate's distinguished name";
  return {};
}

void oidc_sign_in::reject(pending_sign_in& sign_in, std::string_view code, std::string_view reason) const {
  log_failure(sign_in.address, sign_in.user, reason);
  sign_in.outcome.error = code;
  sign_in.done(std::move(sign_in.outcome));
}

void oidc_sign_in::log_failure(std::string_view address, std::string_view user, std::string_view reason) const {
  broker::tell_refused_login(node_.at(oidc_shard), {"HTTP", "OIDC", address, user, reason});
}

}  // namespace jackdaw::app
