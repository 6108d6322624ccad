#include "http_logins.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <utility>

#include "http_rules.hpp"
#include "jackdaw/broker/proof.hpp"
#include "jackdaw/net/outlets.hpp"
#include "jackdaw/security/scram.hpp"
#include "jackdaw/security/web_tokens.hpp"

namespace jackdaw::app {

// One worker checks logins one after the other, a few milliseconds each: with more of them waiting, a caller would wait
// for long.
constexpr std::size_t checks_waiting_max = 64;

constexpr std::string_view wrong_password = "unknown user or wrong password";

struct http_logins::asker {
  std::string address;
  outcome_function done;
  bool is_counted = false;  // among the wrong passwords of its address, until the password proves right

  void let_in(broker::outside_caller requester, std::optional<timestamp_ms> expires = {}) {
    requester.address = std::move(address);
    done(login{std::move(requester), expires});
  }
};

struct http_logins::attempt {
  security::http_credentials given;
  std::vector<asker> askers;  // the first one, and others that sent the same password while it was checked
  // Set if a password is checked:
  security::stored_passwords stored;
  std::string digest;
  // Set by the worker:
  std::optional<broker::outside_caller> caller;
  std::optional<timestamp_ms> expires;
  std::string reason;  // of a refusal, for the log
};

broker::outside_caller user_named(std::string name, std::string proof) {
  broker::outside_caller requester;
  requester.name = std::move(name);
  requester.proof = std::move(proof);
  return requester;
}

namespace {

bool verifies_signatures(const security::login_policy* policy) noexcept {
  return policy->serves(security::oauth_mechanism) && !policy->tokens.keys_url.empty();
}

http::response busy(int status, duration wait, std::string_view why) {
  auto refusal = http::error_response(status, why);
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(wait).count();
  refusal.headers.emplace_back("Retry-After", std::to_string(seconds));
  return refusal;
}

// Whether the endpoint lists every mechanism by which the users of this broker listener could authenticate over HTTP.
bool is_enabled_by_endpoint(const broker_config& config, const security::login_policy& policy,
                            const http_access& access) {
  const auto is_missing = [&](std::string_view mechanism) {
    return policy.serves(mechanism) && std::ranges::count(access.extra_mechanisms, mechanism) == 0;
  };
  return std::ranges::count(config.listeners, policy.listener, &listener_config::name) != 0 &&
         !is_missing(security::plain_mechanism) && !is_missing(security::oauth_mechanism);
}

// A registration does not show ssl.client.auth, so an SSL listener is known to be unauthenticated only if this node,
// whose listeners all are, has it too.
bool may_authenticate_clients(const broker_config& config, const metadata::broker_endpoint& endpoint) {
  const auto security = static_cast<security_protocol>(endpoint.security_protocol);
  return security != security_protocol::plaintext && std::ranges::none_of(config.listeners, [&](const auto& l) {
           return l.name == endpoint.listener && l.security == security;
         });
}

// "127.0.0.1:4711" without the port.
std::string_view host_of(std::string_view endpoint) noexcept { return endpoint.substr(0, endpoint.rfind(':')); }

std::string at_host(std::string digest, std::string_view host) { return digest.append(host); }

}  // namespace

bool accepted_credentials::has_passwords() const {
  return !scram.empty() ||
         std::ranges::any_of(policies, [](const auto* p) { return p->serves(security::plain_mechanism); });
}

bool accepted_credentials::has_bearer_tokens() const { return std::ranges::any_of(policies, verifies_signatures); }

accepted_credentials credentials_of(const broker::server_info& server, const http_access& access) {
  accepted_credentials accepted;
  const auto add_scram = [&accepted](const auto& mechanisms) {
    for (const auto& name : mechanisms) {
      if (const auto scram = security::scram_mechanism_named(name)) accepted.scram.insert(*scram);
    }
  };
  add_scram(access.extra_mechanisms);
  for (const auto& policy : server.login_policies) {
    const bool is_for_clients = std::ranges::count(access.sasl_listeners, policy.listener) != 0;
    if (is_for_clients) add_scram(policy.mechanisms);
    if (is_for_clients || is_enabled_by_endpoint(server.config, policy, access)) accepted.policies.push_back(&policy);
  }
  return accepted;
}

http_logins::http_logins(const broker::server_info& server, accepted_credentials accepted, broker::shard& shard,
                         broker::environment& env)
    : config_(server.config),
      accepted_(std::move(accepted)),
      refusals_take_(duration_of_ms(server.config.failed_authentication_delay_ms)),
      shard_(shard),
      env_(env),
      right_(server.login_secret),
      refused_(server.login_secret) {}

bool http_logins::may_brokers_authenticate_clients() const {
  const auto image = broker::metadata_image_of(shard_);
  for (const auto& [id, registration] : image->brokers()) {
    for (const auto& endpoint : registration->endpoints) {
      if (may_authenticate_clients(config_, endpoint)) return true;
    }
  }
  return false;
}

security::stored_passwords http_logins::stored_passwords_of(const std::string& user) const {
  auto stored = broker::passwords_of(shard_, user);
  std::erase_if(stored, [this](const auto& entry) { return !accepted_.scram.contains(entry.first); });
  return stored;
}

std::string http_logins::credential_of(const std::string& user) const {
  std::set<std::string_view> passwords;  // independent of this node's number and order of listeners
  for (const auto* p : accepted_.policies) {
    const auto found = p->users.find(user);
    if (found != p->users.end() && p->serves(security::plain_mechanism)) passwords.insert(found->second);
  }
  auto credential = security::digest_of_stored(stored_passwords_of(user));
  for (const auto password : passwords) credential.append(password).push_back('\0');
  return credential;
}

bool http_logins::is_busy() const noexcept { return being_checked_ >= checks_waiting_max; }

void http_logins::check(security::http_credentials given, std::string address, outcome_function done) {
  asker from{std::move(address), std::move(done)};
  auto a = std::make_unique<attempt>();
  a->given = std::move(given);
  const auto& [by, user, password] = a->given;
  if (by == security::http_credentials::scheme::token) return check_on_worker(std::move(a), std::move(from));
  if (auto holder = broker::holder_of_token(shard_, user, password); holder && !accepted_.scram.empty())
    return from.let_in(std::move(*holder));
  const auto now = env_.read_clock();
  a->stored = stored_passwords_of(user);
  a->digest = right_.digest_of(user, password, security::digest_of_stored(a->stored));
  // Only what its own address has sent spares an asker the wait: else a guesser who is told to wait would still learn
  // which guess is right.
  const auto host = host_of(from.address);
  if (right_.has(at_host(a->digest, host), now))
    return from.let_in(user_named(user, broker::proof_of(broker::proof_type::password)));
  if (refused_.has(a->digest, now)) {
    a->reason = wrong_password;
    a->askers.push_back(std::move(from));
    return refuse(*a);
  }
  const auto same = under_way_.find(a->digest);
  const auto is_of_host = [host](const asker& other) { return host_of(other.address) == host; };
  if (same != under_way_.end() && std::ranges::any_of(same->second->askers, is_of_host))
    return same->second->askers.push_back(std::move(from));
  if (const auto wait = wrong_.try_one(host, user, now); wait > duration::zero())
    return from.done(
        busy(429, wait, "Too many failed authentication attempts for this user from your address; try again later"));
  from.is_counted = true;
  if (same != under_way_.end()) return same->second->askers.push_back(std::move(from));
  if (right_.has(a->digest, now)) {
    a->caller = user_named(user, broker::proof_of(broker::proof_type::password));
    return let_in(*a, from);
  }
  if (is_busy()) wrong_.was_right(host, user);  // the password isn't looked at, so it is no guess
  check_on_worker(std::move(a), std::move(from));
}

void http_logins::let_in(const attempt& a, asker& one) {
  if (one.is_counted) {
    right_.add(at_host(a.digest, host_of(one.address)), env_.read_clock());
    wrong_.was_right(host_of(one.address), a.given.user);
  }
  one.let_in(*a.caller, a.expires);
}

void http_logins::check_on_worker(std::unique_ptr<attempt> a, asker from) {
  if (is_busy())
    return from.done(busy(503, std::chrono::seconds(1), "Too many authentication attempts in progress; try again"));
  ++being_checked_;
  a->askers.push_back(std::move(from));
  auto& one = *a;
  if (!one.digest.empty()) under_way_.emplace(one.digest, &one);
  env_.run_on_worker(
      broker::work_class::logins,
      [this, &one] {
        one.caller =
            one.given.by == security::http_credentials::scheme::token ? caller_by_token(one) : caller_by_password(one);
      },
      [this, a = std::move(a)] { finish_login(*a); });
}

std::optional<broker::outside_caller> http_logins::caller_by_token(attempt& a) const {
  a.reason = "no listener is configured to verify signed tokens";
  for (const auto* p : accepted_.policies) {
    if (!verifies_signatures(p)) continue;
    const auto token = security::verify_token(a.given.secret, p->tokens, net::system_now().wall);
    if (token) {
      a.expires = token->expires;
      auto user = user_named(token->subject, broker::proof_of(broker::proof_type::bearer_token));
      user.groups = token->groups;
      return user;
    }
    a.reason = "invalid token: " + token.error().detail;
  }
  return std::nullopt;
}

std::optional<broker::outside_caller> http_logins::caller_by_password(attempt& a) const {
  const auto& [by, user, password] = a.given;
  const std::string message = '\0' + user + '\0' + password;
  for (const auto* p : accepted_.policies) {
    if (p->serves(security::plain_mechanism) &&
        security::make_plain_exchange(p->users)->step(message).what == security::sasl_outcome::state::done)
      return user_named(user, broker::proof_of(broker::proof_type::password));
  }
  if (security::is_password_of_one(a.stored, password))
    return user_named(user, broker::proof_of(broker::proof_type::password));
  a.reason = wrong_password;
  return std::nullopt;
}

void http_logins::finish_login(attempt& a) {
  --being_checked_;
  under_way_.erase(a.digest);
  if (a.caller) {
    if (!a.digest.empty()) right_.add(a.digest, env_.read_clock());
    for (auto& one : a.askers) let_in(a, one);
    return;
  }
  if (!a.digest.empty()) refused_.add(a.digest, env_.read_clock());
  refuse(a);
}

void http_logins::refuse(attempt& a) {
  const auto& first = a.askers.front().address;
  const bool has_token = a.given.by == security::http_credentials::scheme::token;
  if (!has_token && !accepted_.has_passwords())
    a.reason = "the endpoint accepts no passwords: set sasl.enabled.mechanisms with its listener prefix";
  broker::tell_refused_login(shard_, {"HTTP", has_token ? "Bearer" : "Basic", first, a.given.user, a.reason});
  auto refusal = login_refusal("Authentication failed: invalid credentials");
  refusal.held_for = refusals_take_;
  for (auto& one : a.askers) one.done(refusal);
}

}  // namespace jackdaw::app
