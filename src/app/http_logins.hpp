// Checks the names, passwords and tokens that come with requests over HTTP: against the credentials that the
// client listeners accept.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <variant>
#include <vector>

#include "http_access.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/broker/known_users.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/http/message.hpp"
#include "jackdaw/security/http_credentials.hpp"
#include "jackdaw/security/login_history.hpp"

namespace jackdaw::app {

broker::outside_caller user_named(std::string name, std::string proof);

struct accepted_credentials {
  std::vector<const security::login_policy*> policies;  // for PLAIN users and bearer tokens
  std::set<metadata::scram_mechanism> scram;            // for SCRAM users and delegation tokens

  bool has_passwords() const;
  bool has_bearer_tokens() const;
};
accepted_credentials credentials_of(const broker::server_info& server, const http_access& access);

// Runs on the thread of one shard. A worker makes the slow checks.
class http_logins {
 public:
  // All outlive this object. It runs on the thread of the shard `shard`, and `env` is that shard's.
  http_logins(const broker::server_info& server, accepted_credentials accepted, broker::shard& shard,
              broker::environment& env);

  struct login {
    broker::outside_caller caller;
    std::optional<timestamp_ms> expires;  // of a bearer token
  };
  // The caller, or the refusal.
  using outcome = std::variant<login, http::response>;
  using outcome_function = unique_function<void(outcome)>;
  void check(security::http_credentials given, std::string address, outcome_function done);

  // Secret. Changes with any of the user's passwords, and is empty for an unknown user.
  std::string credential_of(const std::string& user) const;
  // Judged by the listeners of all registered brokers.
  bool may_brokers_authenticate_clients() const;
  const accepted_credentials& accepted() const noexcept { return accepted_; }
  broker::shard& shard() const noexcept { return shard_; }

 private:
  struct asker;
  struct attempt;

  security::stored_passwords stored_passwords_of(const std::string& user) const;
  bool is_busy() const noexcept;
  void check_on_worker(std::unique_ptr<attempt> a, asker from);
  void finish_login(attempt& a);
  void let_in(const attempt& a, asker& one);
  void refuse(attempt& a);
  // Run on a worker. Nothing if the credentials are wrong: then the attempt has the reason.
  std::optional<broker::outside_caller> caller_by_token(attempt& a) const;
  std::optional<broker::outside_caller> caller_by_password(attempt& a) const;

  const broker_config& config_;
  const accepted_credentials accepted_;
  const duration refusals_take_;
  broker::shard& shard_;
  broker::environment& env_;
  security::checked_passwords right_;
  security::checked_passwords refused_;  // a program with an old password doesn't guess
  security::wrong_passwords wrong_;
  std::size_t being_checked_ = 0;
  std::unordered_map<std::string, attempt*> under_way_;  // passwords that are being checked, by their digests
};

}  // namespace jackdaw::app
