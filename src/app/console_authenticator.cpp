#include "console_authenticator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/broker/http_audit.hpp"
#include "jackdaw/broker/proof.hpp"
#include "jackdaw/net/outlets.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

using console::authentication_method;
using security::session_origin;

constexpr shard_id session_shard{0};  // other shards can stall on a data disk
constexpr std::size_t session_id_bytes = 12;
constexpr std::size_t session_id_prefix_bytes = 4;

std::vector<authentication_method> console_methods(const http_access& access, const accepted_credentials& accepted,
                                                   bool has_oidc) {
  std::vector<authentication_method> methods;
  if (has_oidc) methods.push_back(authentication_method::oidc);
  if (accepted.has_passwords()) methods.push_back(authentication_method::password);
  if (accepted.has_bearer_tokens()) methods.push_back(authentication_method::token);
  if (access.accepts_certificates()) methods.push_back(authentication_method::certificate);
  return methods;
}

// The sessions of delegation tokens count as their owner's, so that one user cannot fill the table of revocations.
std::string session_principal(const console::identity& user) { return user.caller.type + ':' + user.caller.name; }

bool is_bearer(const security::http_credentials& credentials) noexcept {
  return credentials.by == security::http_credentials::scheme::token;
}

console::authenticator::outcome outcome_without_credentials(http_greeting greeting) {
  if (auto* refusal = std::get_if<http::response>(&greeting)) return std::move(*refusal);
  console::identity user{std::get<broker::outside_caller>(std::move(greeting))};
  if (!user.caller.proof.empty()) user.method = authentication_method::certificate;
  return console::authenticated{std::move(user)};
}

// The sign-in form recognizes the first words.
http::response stale_session_rejection() {
  return login_refusal(
      "Session rejected: this broker has no active controller or its metadata is stale, so it may have missed a "
      "sign-out. Sign in again on this broker");
}

void check_credentials(http_logins& logins, security::http_credentials credentials, std::string address,
                       console::authenticator::callback done) {
  const auto method = is_bearer(credentials) ? authentication_method::token : authentication_method::password;
  logins.check(std::move(credentials), std::move(address),
               [method, done = std::move(done)](http_logins::outcome checked) mutable {
                 if (auto* refusal = std::get_if<http::response>(&checked)) return done(std::move(*refusal));
                 done(console::authenticated{{std::get<http_logins::login>(checked).caller, method}});
               });
}

audit::actor console_actor(broker::outside_caller caller, std::string address) {
  caller.address = std::move(address);
  return broker::audit_actor_of(caller, audit::access_path::console, "CONSOLE");
}

}  // namespace

console_authenticator::console_authenticator(broker::node& node, broker::node_host& host, const http_rules& rules,
                                             std::string oidc_settings)
    : host_(host),
      logins_(node.info(), credentials_of(node.info(), rules.access), node.at(session_shard),
              host.environment_of(session_shard)),
      rules_(rules),
      methods_(console_methods(rules_.access, logins_.accepted(), !oidc_settings.empty())),
      session_timeout_ms_(node.info().config.console_session_timeout_ms),
      session_secret_(setting<std::string>(node.info().config, "jackdaw.console.session.secret")),
      session_id_prefix_(random_secret().substr(0, session_id_prefix_bytes)),
      bearer_settings_(security::fingerprint_token_rules(logins_.accepted().policies)),
      oidc_settings_(std::move(oidc_settings)) {}

void console_authenticator::authenticate(const http::request& request, callback done) {
  auto greeting = greet(rules_, request);
  if (!rules_.has_logins) return done(outcome_without_credentials(std::move(greeting)));
  const bool prefers_session = request.header("authorization") == nullptr || console::is_browser_request(request);
  auto cookies = prefers_session && has_second_factor(rules_, request) ? http::cookies_of(request) : std::string();
  host_.run_at(session_shard, [this, greeting = std::move(greeting), cookies = std::move(cookies),
                               address = request.peer_address, done = std::move(done)]() mutable {
    auto found = find_session(cookies);
    if (found && may_be_revoked_elsewhere(found->claims)) {
      if (std::holds_alternative<http::response>(greeting)) return done(stale_session_rejection());
      found.reset();
    }
    if (auto* credentials = std::get_if<security::http_credentials>(&greeting); credentials != nullptr && !found)
      return check_credentials(logins_, std::move(*credentials), std::move(address), std::move(done));
    if (!found) return done(outcome_without_credentials(std::move(greeting)));
    found->user.caller.address = std::move(address);
    done(console::authenticated{std::move(found->user)});
  });
}

void console_authenticator::sign_in(security::http_credentials credentials, std::string address, callback done) {
  security::session_claims claims{is_bearer(credentials) ? session_origin::bearer_token : session_origin::password,
                                  credentials.user, random_secret().substr(0, session_id_bytes)};
  host_.run_at(session_shard, [this, claims = std::move(claims), credentials = std::move(credentials),
                               address = std::move(address), done = std::move(done)]() mutable {
    if (broker::holder_of_token(logins_.shard(), credentials.user, credentials.secret))
      claims.origin = session_origin::delegation_token;
    // Read before the check: if the password changes meanwhile, the session must belong to the old one.
    auto stored = credential_of(claims).value_or(std::string());
    logins_.check(std::move(credentials), std::move(address),
                  [this, claims = std::move(claims), stored = std::move(stored),
                   done = std::move(done)](http_logins::outcome checked) mutable {
                    if (auto* refusal = std::get_if<http::response>(&checked)) return done(std::move(*refusal));
                    const auto& login = std::get<http_logins::login>(checked);
                    broker::audit_http_authentication(logins_.shard(),
                                                      console_actor(login.caller, login.caller.address));
                    done(start_session(std::move(claims), stored, login));
                  });
  });
}

void console_authenticator::start_oidc_session(std::string subject, std::vector<std::string> groups,
                                               std::optional<timestamp_ms> expires, callback done) {
  security::session_claims claims{session_origin::oidc, std::move(subject),
                                  random_secret().substr(0, session_id_bytes)};
  http_logins::login login{{}, expires};
  login.caller.groups = std::move(groups);
  host_.run_at(session_shard,
               [this, claims = std::move(claims), login = std::move(login), done = std::move(done)]() mutable {
                 done(start_session(std::move(claims), oidc_settings_, login));
               });
}

void console_authenticator::sign_out(const http::request& request, callback done) {
  host_.run_at(session_shard, [this, cookies = http::cookies_of(request), address = request.peer_address,
                               done = std::move(done)]() mutable {
    console::authenticated signed_out{{}, console::session_cookie{signer().cookie_name()}};
    const auto claims = security::parse_session(http::find_cookie(cookies, signer().cookie_name()));
    if (!claims || claims->expires <= net::system_now().wall) return done(std::move(signed_out));
    const auto found = verify_cookie(cookies);
    if (!found) {
      // A broker with other settings or newer metadata may accept this cookie.
      signed_out.is_revocation_pending = true;
      return done(std::move(signed_out));
    }
    broker::audit_http_request(logins_.shard(), {.kind = audit::record_kind::sign_out,
                                                 .time = net::system_now().wall,
                                                 .who = console_actor(found->user.caller, std::move(address)),
                                                 .operation = "SignOut"});
    revoked_.revoke(session_principal(found->user), {found->claims.issued, found->claims.id}, found->claims.expires,
                    [signed_out = std::move(signed_out), done = std::move(done)](bool is_stored) mutable {
                      signed_out.is_revocation_pending = !is_stored;
                      done(std::move(signed_out));
                    });
  });
}

security::session_signer console_authenticator::signer() const {
  return {broker::session_key_of(logins_.shard()), session_secret_};
}

console::authenticator::outcome console_authenticator::start_session(security::session_claims claims,
                                                                     std::string_view credential,
                                                                     const http_logins::login& login) const {
  if (claims.origin == session_origin::bearer_token) claims.subject = login.caller.name;
  claims.id.replace(0, session_id_prefix_.size(), session_id_prefix_);
  claims.issued = net::system_now().wall;
  claims.expires = timestamp_ms{claims.issued.value + session_timeout_ms_};
  if (login.expires) claims.expires = std::min(claims.expires, *login.expires);
  const auto key = signer();
  const auto& groups = login.caller.groups;
  claims.group_hashes = key.hash_groups(groups);
  auto cookie = key.sign(claims, credential);
  if (groups.size() > security::session_groups_max || cookie.size() > security::session_cookie_bytes_max) {
    return login_refusal(
        fmt::format("Authentication failed: the user name ({} bytes) and {} groups do not fit in a session cookie. "
                    "The limit is {} groups; configure the identity provider to send fewer",
                    claims.subject.size(), groups.size(), security::session_groups_max));
  }
  auto user = user_of(claims);
  if (!user || claims.expires <= claims.issued) return login_refusal("Authentication failed: the token has expired");
  user->session_expires = claims.expires;
  user->caller.groups = groups;
  return console::authenticated{std::move(*user),
                                console::session_cookie{key.cookie_name(), std::move(cookie),
                                                        duration_of_ms(claims.expires.value - claims.issued.value)}};
}

std::optional<console_authenticator::session> console_authenticator::verify_cookie(std::string_view cookies) const {
  if (cookies.empty()) return std::nullopt;
  const auto key = signer();
  const auto cookie = http::find_cookie(cookies, key.cookie_name());
  auto claims = security::parse_session(cookie);
  if (!claims) return std::nullopt;
  const auto credential = credential_of(*claims);
  if (!credential || !key.verify(cookie, *claims, *credential)) return std::nullopt;
  auto user = user_of(*claims);
  if (!user) return std::nullopt;
  user->caller.groups = group_names_.resolve(key, *broker::metadata_image_of(logins_.shard()), claims->group_hashes);
  return session{std::move(*claims), std::move(*user)};
}

// Users can still sign in to a broker with stale metadata, so that they can diagnose it.
bool console_authenticator::may_be_revoked_elsewhere(const security::session_claims& claims) const {
  const auto since = revoked_.stale_since();
  return since && (claims.issued < *since || !claims.id.starts_with(session_id_prefix_));
}

std::optional<console_authenticator::session> console_authenticator::find_session(std::string_view cookies) const {
  auto found = verify_cookie(cookies);
  if (!found) return std::nullopt;
  const auto& claims = found->claims;
  // A shorter timeout also applies to sessions that already exist.
  const auto expires = std::min(claims.expires, timestamp_ms{claims.issued.value + session_timeout_ms_});
  if (expires <= net::system_now().wall ||
      revoked_.is_revoked(session_principal(found->user), {claims.issued, claims.id}))
    return std::nullopt;
  found->user.session_expires = expires;
  return found;
}

// The text that a session's signature covers besides the cookie. Nothing if no such session can be valid.
std::optional<std::string> console_authenticator::credential_of(const security::session_claims& claims) const {
  if (claims.origin == session_origin::delegation_token) return std::string();
  if (claims.origin == session_origin::bearer_token) return bearer_settings_;
  auto credential = claims.origin == session_origin::oidc ? oidc_settings_ : logins_.credential_of(claims.subject);
  if (credential.empty()) return std::nullopt;
  return credential;
}

std::optional<console::identity> console_authenticator::user_of(const security::session_claims& claims) const {
  using broker::proof_type;
  switch (claims.origin) {
    case session_origin::password:
      return console::identity{user_named(claims.subject, proof_of(proof_type::password)),
                               authentication_method::password};
    case session_origin::bearer_token:
      if (!logins_.accepted().has_bearer_tokens()) break;
      return console::identity{user_named(claims.subject, proof_of(proof_type::bearer_token)),
                               authentication_method::token};
    case session_origin::oidc:
      return console::identity{user_named(claims.subject, proof_of(proof_type::oidc)), authentication_method::oidc};
    case session_origin::delegation_token:
      if (logins_.accepted().scram.empty()) break;
      if (auto owner = broker::owner_of_token(logins_.shard(), claims.subject))
        return console::identity{std::move(*owner), authentication_method::password};
      break;
  }
  return std::nullopt;
}

}  // namespace jackdaw::app
