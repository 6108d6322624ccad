#include "derived_secrets.hpp"

#include <memory>
#include <utility>

#include "context/node_pools.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/security/token.hpp"

namespace jackdaw::broker {

std::string token_secret_of(const shard_context& shard) {
  const auto& settings = shard.config().settings;
  const auto found = settings.find("delegation.token.secret.key");
  return found == settings.end() ? std::string() : found->second;
}

void derived_secrets::derive(const security::login_policy& policy, std::string_view mechanism,
                             const security::sasl_question& asked, unique_function<void()> done) {
  if (asked.password) return check_password(policy, asked.user, *asked.password, std::move(done));
  const auto scram = security::scram_mechanism_named(mechanism);
  JD_ASSERT(scram, mechanism);
  derive_token({asked.user, *scram}, std::move(done));
}

void derived_secrets::once(const std::string& key, unique_function<void()> work, unique_function<void()> keep,
                           unique_function<void()> done) {
  auto& waiting = waiting_[key];
  waiting.push_back(std::move(done));
  if (waiting.size() > 1) return;
  shard_.env.run_on_worker(work_class::logins, std::move(work), [this, key, keep = std::move(keep)]() mutable {
    keep();
    auto ended = waiting_.extract(key);
    for (auto& one : ended.mapped()) one();
  });
}

// ---- delegation tokens

bool derived_secrets::is_alive(const std::string& token_id) const {
  const auto* token = shard_.image->tokens().find(token_id);
  return token != nullptr && (*token)->expires >= shard_.now.wall && !token_secret_of(shard_).empty();
}

std::optional<metadata::scram_credential> derived_secrets::credential_of_token(
    const metadata::scram_user& token) const {
  const auto found = tokens_.find(token);
  return found != tokens_.end() && is_alive(token.name) ? std::optional(found->second) : std::nullopt;
}

void derived_secrets::derive_token(const metadata::scram_user& token, unique_function<void()> done) {
  if (tokens_.contains(token) || !is_alive(token.name)) return done();
  // Each token has two credentials at most, so at least half of these are of tokens that have ended.
  if (tokens_.size() > 4 * shard_.image->tokens().size())
    std::erase_if(tokens_, [this](const auto& one) { return !is_alive(one.first.name); });
  auto made = std::make_shared<metadata::scram_credential>();
  once(
      std::string(security::name_of(token.mechanism)) + token.name,
      [made, token, hmac = security::token_hmac(*shard_.image, token_secret_of(shard_), token.name)] {
        *made = security::credential_of_token(token.mechanism, hmac, token.name);
      },
      [this, made, token] { tokens_.emplace(token, std::move(*made)); }, std::move(done));
}

// ---- passwords

security::stored_passwords derived_secrets::passwords_of(const security::login_policy& policy,
                                                         const std::string& user) const {
  security::stored_passwords all;
  for (const auto mechanism : policy.stored_for_plain) {
    if (const auto* known = shard_.image->find_credential({user, mechanism})) all.emplace_back(mechanism, *known);
  }
  return all;
}

bool derived_secrets::is_password_of(const security::login_policy& policy, const std::string& user,
                                     std::string_view password) const {
  const auto stored = security::digest_of_stored(passwords_of(policy, user));
  const auto checked = shard_.pools().passwords->lock();
  return checked->has(checked->digest_of(user, password, stored), shard_.now.steady);
}

void derived_secrets::check_password(const security::login_policy& policy, const std::string& user,
                                     const std::string& password, unique_function<void()> done) {
  auto stored = passwords_of(policy, user);
  auto& checked = *shard_.pools().passwords;
  const auto digest = checked.lock()->digest_of(user, password, security::digest_of_stored(stored));
  if (checked.lock()->has(digest, shard_.now.steady)) return done();
  auto is_right = std::make_shared<bool>(false);
  once(
      digest,
      [is_right, stored = std::move(stored), password] { *is_right = security::is_password_of_one(stored, password); },
      [this, is_right, digest] {
        if (*is_right) shard_.pools().passwords->lock()->add(digest, shard_.now.steady);
      },
      std::move(done));
}

}  // namespace jackdaw::broker
