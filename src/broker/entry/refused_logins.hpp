// Logs which clients couldn't log in: each failure once in ten minutes; of the others every ten seconds how many there
// were and what the last one was, so that an operator who tries a client again sees what became of it.
#pragma once

#include "context/shard_context.hpp"
#include "jackdaw/broker/known_users.hpp"
#include "logged_lines.hpp"

namespace jackdaw::broker {

// Each shard has one.
class refused_logins {
 public:
  explicit refused_logins(shard_context& shard) noexcept : shard_(shard) {}

  void tell(const refused_login& login);

 private:
  void log_counts();

  shard_context& shard_;
  logged_lines logged_;  // by host; empty some time after the last refusal
  time_point began_{};   // when it was empty
};

}  // namespace jackdaw::broker
