// What logins need that takes milliseconds to derive: the SCRAM credential of a delegation token, and whether a
// password that came by PLAIN is a SCRAM user's. A worker derives each once, and the result is cached.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/security/login_history.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "jackdaw/security/scram.hpp"

namespace jackdaw::broker {

// Empty: this broker doesn't use delegation tokens.
std::string token_secret_of(const shard_context& shard);

// On its shard's thread.
class derived_secrets {
 public:
  explicit derived_secrets(shard_context& shard) : shard_(shard) {}

  // `done` runs, at once or later, when the functions below can answer the question of a login by this mechanism.
  void derive(const security::login_policy& policy, std::string_view mechanism, const security::sasl_question& asked,
              unique_function<void()> done);
  // Nothing if the token doesn't exist or has expired.
  std::optional<metadata::scram_credential> credential_of_token(const metadata::scram_user& token) const;
  bool is_password_of(const security::login_policy& policy, const std::string& user, std::string_view password) const;

 private:
  bool is_alive(const std::string& token_id) const;
  security::stored_passwords passwords_of(const security::login_policy& policy, const std::string& user) const;
  void derive_token(const metadata::scram_user& token, unique_function<void()> done);
  void check_password(const security::login_policy& policy, const std::string& user, const std::string& password,
                      unique_function<void()> done);
  // `work` runs on a worker and then `keep` here, unless that is under way for this key already.
  void once(const std::string& key, unique_function<void()> work, unique_function<void()> keep,
            unique_function<void()> done);

  shard_context& shard_;
  std::map<metadata::scram_user, metadata::scram_credential> tokens_;  // by id and mechanism
  std::map<std::string, std::vector<unique_function<void()>>> waiting_;
};

}  // namespace jackdaw::broker
