#include "console_authenticator.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/net/outlets.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

using console::authentication_method;
using security::session_origin;

std::vector<authentication_method> console_methods(const broker::server_info& server) {
  const auto& config = server.config;
  if (!console_requires_authentication(config)) return {};
  std::vector methods{authentication_method::password};
  if (verifies_bearer_tokens(server)) methods.push_back(authentication_method::token);
  const auto requests_certificate = [&config](const listener_config& l) {
    return has_tls(l.security) && value_of_listener(config, l.name, "ssl.client.auth").text() != "none";
  };
  if (std::ranges::any_of(config.console_listeners, requests_certificate))
    methods.push_back(authentication_method::certificate);
  return methods;
}

bool is_bearer(const security::http_credentials& credentials) noexcept {
  return credentials.by == security::http_credentials::scheme::token;
}

console::authenticator::outcome outcome_without_credentials(http_greeting greeting) {
  if (auto* refusal = std::get_if<http::response>(&greeting)) return std::move(*refusal);
  console::identity user{std::get<broker::outside_caller>(std::move(greeting))};
  if (!user.caller.proof.empty()) user.method = authentication_method::certificate;
  return console::authenticated{std::move(user)};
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

}  // namespace

console_authenticator::console_authenticator(const broker::server_info& server, const http_admission& admission)
    : admission_(admission),
      // jackdaw.http.allow.anonymous is meant for metrics and the registry, and must not open the console.
      rules_{.has_logins = console_requires_authentication(server.config),
             .allows_anonymous = false,
             .certificates = admission.rules().certificates},
      methods_(console_methods(server)),
      session_timeout_ms_(server.config.console_session_timeout_ms),
      session_secret_(setting<std::string>(server.config, "jackdaw.console.session.secret")) {}

void console_authenticator::authenticate(const http::request& request, callback done) {
  auto greeting = greet(rules_, request);
  if (!rules_.has_logins) return done(outcome_without_credentials(std::move(greeting)));
  auto cookies = request.header("authorization") == nullptr ? http::cookies_of(request) : std::string();
  admission_.with_logins([this, greeting = std::move(greeting), cookies = std::move(cookies),
                          address = request.peer_address, done = std::move(done)](http_logins& logins) mutable {
    if (auto* credentials = std::get_if<security::http_credentials>(&greeting))
      return check_credentials(logins, std::move(*credentials), std::move(address), std::move(done));
    auto found = find_session(logins, cookies);
    if (!found) return done(outcome_without_credentials(std::move(greeting)));
    found->user.caller.address = std::move(address);
    done(console::authenticated{std::move(found->user)});
  });
}

void console_authenticator::sign_in(security::http_credentials credentials, std::string address, callback done) {
  constexpr std::size_t id_bytes = 12;
  security::session_claims claims{is_bearer(credentials) ? session_origin::bearer_token : session_origin::password,
                                  credentials.user, random_secret().substr(0, id_bytes)};
  admission_.with_logins([this, claims = std::move(claims), credentials = std::move(credentials),
                          address = std::move(address), done = std::move(done)](http_logins& logins) mutable {
    if (broker::holder_of_token(logins.shard(), credentials.user, credentials.secret))
      claims.origin = session_origin::delegation_token;
    // Read before the check: if the password changes meanwhile, the session must belong to the old one.
    auto stored = claims.origin == session_origin::password ? logins.credential_of(claims.subject) : std::string();
    logins.check(std::move(credentials), std::move(address),
                 [this, &logins, claims = std::move(claims), stored = std::move(stored),
                  done = std::move(done)](http_logins::outcome checked) mutable {
                   if (auto* refusal = std::get_if<http::response>(&checked)) return done(std::move(*refusal));
                   done(start_session(logins, std::move(claims), stored, std::get<http_logins::login>(checked)));
                 });
  });
}

void console_authenticator::sign_out(const http::request& request, callback done) {
  admission_.with_logins(
      [this, cookies = http::cookies_of(request), done = std::move(done)](http_logins& logins) mutable {
        if (const auto found = find_session(logins, cookies)) revoked_.add(found->claims, net::system_now().wall);
        done(console::authenticated{{}, console::session_cookie{signer(logins).cookie_name()}});
      });
}

security::session_signer console_authenticator::signer(http_logins& logins) const {
  return {broker::session_key_of(logins.shard()), session_secret_};
}

console::authenticator::outcome console_authenticator::start_session(http_logins& logins,
                                                                     security::session_claims claims,
                                                                     std::string_view credential,
                                                                     const http_logins::login& login) const {
  if (claims.origin == session_origin::bearer_token) claims.subject = login.caller.name;
  claims.issued = net::system_now().wall;
  claims.expires = timestamp_ms{claims.issued.value + session_timeout_ms_};
  if (login.expires) claims.expires = std::min(claims.expires, *login.expires);
  auto user = user_of(logins, claims);
  if (!user || claims.expires <= claims.issued) return login_refusal("Authentication failed: the token has expired");
  user->session_expires = claims.expires;
  const auto key = signer(logins);
  return console::authenticated{std::move(*user),
                                console::session_cookie{key.cookie_name(), key.sign(claims, credential),
                                                        duration_of_ms(claims.expires.value - claims.issued.value)}};
}

std::optional<console_authenticator::session> console_authenticator::find_session(http_logins& logins,
                                                                                  std::string_view cookies) const {
  if (cookies.empty()) return std::nullopt;
  const auto key = signer(logins);
  const auto cookie = http::find_cookie(cookies, key.cookie_name());
  auto claims = security::parse_session(cookie);
  if (!claims) return std::nullopt;
  const bool has_password = claims->origin == session_origin::password;
  const auto credential = has_password ? logins.credential_of(claims->subject) : std::string();
  if (!key.verify(cookie, *claims, credential) || (has_password && credential.empty()) || revoked_.contains(*claims))
    return std::nullopt;
  // A shorter timeout also applies to sessions that already exist.
  const auto expires = std::min(claims->expires, timestamp_ms{claims->issued.value + session_timeout_ms_});
  auto user = user_of(logins, *claims);
  if (!user || expires <= net::system_now().wall) return std::nullopt;
  user->session_expires = expires;
  return session{std::move(*claims), std::move(*user)};
}

std::optional<console::identity> console_authenticator::user_of(http_logins& logins,
                                                                const security::session_claims& claims) const {
  switch (claims.origin) {
    case session_origin::password:
      return console::identity{user_named(claims.subject, "a password"), authentication_method::password};
    case session_origin::bearer_token:
      if (std::ranges::count(methods_, authentication_method::token) == 0) break;
      return console::identity{user_named(claims.subject, "a token"), authentication_method::token};
    case session_origin::delegation_token:
      if (auto owner = broker::owner_of_token(logins.shard(), claims.subject))
        return console::identity{std::move(*owner), authentication_method::password};
      break;
  }
  return std::nullopt;
}

}  // namespace jackdaw::app
