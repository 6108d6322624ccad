// Logging in by SASL, from the server's side: one exchange for each login, fed with what the client says.
//
//   client --token--> step() --> more, with a challenge: the client answers it
//                        |----> done: `user` is who it says
//                        '----> failed: `reason` is for the log, the client hears that its credentials are invalid
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/metadata/credential_records.hpp"

namespace jackdaw::security {

// Kafka's names of mechanisms, in the order in which they are told.
inline constexpr std::string_view plain_mechanism = "PLAIN";
inline constexpr std::string_view scram_256_mechanism = "SCRAM-SHA-256";
inline constexpr std::string_view scram_512_mechanism = "SCRAM-SHA-512";

// The SCRAM mechanism of that name, if it is one.
std::optional<metadata::scram_mechanism> scram_mechanism_named(std::string_view name) noexcept;
std::string_view name_of(metadata::scram_mechanism mechanism) noexcept;

struct sasl_outcome {
  enum class state { more, done, failed };
  state what = state::failed;
  std::string answer;  // to the client; of a failure: nothing
  std::string user;    // the id of a token, if `has_token`; of a failure: whom the client named, if it got so far
  bool has_token = false;
  std::int64_t lasts_ms = 0;          // what proved it ends then; 0: it doesn't
  std::string reason;                 // of a failure, without secrets and without `user`
  std::vector<std::string> groups{};  // see verified_token
  // Clients treat SASL_AUTHENTICATION_FAILED as fatal, so this failure only closes the connection.
  bool is_retriable = false;
};

// What step() will ask its owner, whose answer takes milliseconds: a worker can find it first.
struct sasl_question {
  std::string user;                     // or a delegation token's id, whose credential is needed
  std::optional<std::string> password;  // by PLAIN: whether it is that user's
};

// One thread. Bytes that come in any order and number are answered, never trusted.
class sasl_exchange {
 public:
  virtual ~sasl_exchange() = default;
  virtual std::optional<sasl_question> question_in(std::string_view) const { return std::nullopt; }
  // The part of step() that may block, if any. It can run on any thread and outlive the exchange. Until it returns, the
  // owner must not call the exchange, and the next call must be step() with the same token.
  virtual std::function<void()> blocking_work(std::string_view) { return {}; }
  virtual sasl_outcome step(std::string_view token) = 0;
};

// Names and passwords, as JAAS lists them.
using password_map = std::map<std::string, std::string, std::less<>>;

// PLAIN (RFC 4616). `users` outlives it. `is_stored`, if there is one, is asked about names and passwords that `users`
// doesn't have.
using check_password = std::function<bool(const std::string& user, std::string_view password)>;
std::unique_ptr<sasl_exchange> make_plain_exchange(const password_map& users, check_password is_stored = {});

// For one SCRAM exchange: nobody who doesn't know `secret` can tell it before, if `unique` was never used.
std::string nonce_of(std::string_view secret, std::string_view unique);

// SCRAM (RFC 5802, RFC 7677). `find` gives what is stored of a user, if there is one. Who isn't known is asked for his
// password all the same, with a salt made of `secret`, so that nobody learns which names exist. `nonce`: printable,
// without commas, never used before. `find_token` does the same as `find` for the ids of delegation tokens, with which
// clients log in that say so (KIP-48); without it nobody can.
using find_credential = std::function<std::optional<metadata::scram_credential>(const std::string& user)>;
std::unique_ptr<sasl_exchange> make_scram_exchange(metadata::scram_mechanism mechanism, find_credential find,
                                                   std::string nonce, std::string_view secret,
                                                   find_credential find_token = {});

}  // namespace jackdaw::security
