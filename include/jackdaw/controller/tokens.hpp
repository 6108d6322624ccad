// Making, renewing and ending delegation tokens (KIP-48), and revoking console sessions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/random.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// delegation.token.max.lifetime.ms and delegation.token.expiry.time.ms.
struct token_times {
  std::int64_t longest_ms = 0;
  std::int64_t between_renewals_ms = 0;
};

struct made_token {
  verdict outcome;
  std::string id;
  metadata::delegation_token token;
};
// `wish` has owner, requester and renewers. `longest_ms` of 0 or less: as long as the settings allow.
decision<made_token> create_token(const metadata::image& image, metadata::delegation_token wish,
                                  std::int64_t longest_ms, const token_times& times, timestamp_ms now,
                                  random_source& random);

struct changed_token {
  verdict outcome;
  timestamp_ms expires{};
};
// `who` is the owner, the requester or a renewer, or is refused. An empty id is that of no token. `period_ms` of 0 or
// less: as the settings have it.
decision<changed_token> renew_token(const metadata::image& image, const std::string& id, std::string_view who,
                                    std::int64_t period_ms, const token_times& times, timestamp_ms now);
// The same; `period_ms` below 0: at once.
decision<changed_token> expire_token(const metadata::image& image, const std::string& id, std::string_view who,
                                     std::int64_t period_ms, timestamp_ms now);

struct revoked_tokens {
  verdict outcome;
  std::int32_t count = 0;  // of the tokens that had not expired
};
// Removes the tokens that `principal` owns or requested: the requester of a token knows its HMAC too.
decision<revoked_tokens> revoke_tokens_of(const metadata::image& image, std::string_view principal, bool validate_only,
                                          timestamp_ms now);

struct stored_revocations {
  verdict outcome;
};
decision<stored_revocations> store_revocations(const metadata::image& image, const std::string& principal,
                                               const metadata::session_revocations& added);

// Whether `who` may renew and see the token.
bool is_renewer(const metadata::delegation_token& token, std::string_view who) noexcept;

// The records that remove all expired tokens.
std::vector<metadata::record> records_of_expired_tokens(const metadata::image& image, timestamp_ms now);

}  // namespace jackdaw::controller
