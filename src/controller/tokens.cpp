#include "jackdaw/controller/tokens.hpp"

#include <algorithm>

#include "jackdaw/metadata/session_revocations.hpp"

namespace jackdaw::controller {
namespace {

using metadata::delegation_token;
using metadata::delegation_token_changed;
using protocol::error_code;

// The most tokens of a cluster: every broker keeps all of them in memory.
constexpr std::size_t tokens_max = 100'000;

verdict refuse_code(error_code code) { return {code, std::nullopt}; }

// Null if `who` may not change the token: `why` then has the reason.
const delegation_token* find_for(const metadata::image& image, const std::string& id, std::string_view who,
                                 timestamp_ms now, verdict& why) {
  const auto* found = image.tokens().find(id);
  if (found == nullptr) {
    why = refuse_code(error_code::delegation_token_not_found);
  } else if (!is_renewer(**found, who)) {
    why = refuse_code(error_code::delegation_token_owner_mismatch);
  } else if ((*found)->expires < now || (*found)->ends < now) {
    why = refuse_code(error_code::delegation_token_expired);
  } else {
    return found->get();
  }
  return nullptr;
}

// No requested period may overflow the time.
timestamp_ms after(timestamp_ms now, std::int64_t period_ms, timestamp_ms at_most) noexcept {
  return period_ms >= at_most.value - now.value ? at_most : timestamp_ms{now.value + period_ms};
}

}  // namespace

bool is_renewer(const delegation_token& token, std::string_view who) noexcept {
  return token.owner == who || token.requester == who ||
         std::find(token.renewers.begin(), token.renewers.end(), who) != token.renewers.end();
}

decision<made_token> create_token(const metadata::image& image, delegation_token wish, std::int64_t longest_ms,
                                  const token_times& times, timestamp_ms now, random_source& random) {
  decision<made_token> out;
  if (image.tokens().size() >= tokens_max) {
    out.reply.outcome = refuse_code(error_code::policy_violation);
    return out;
  }
  const auto longest = longest_ms <= 0 ? times.longest_ms : std::min(longest_ms, times.longest_ms);
  wish.issued = now;
  wish.ends = timestamp_ms{now.value + longest};
  wish.expires = after(now, times.between_renewals_ms, wish.ends);
  out.reply.id = to_string(random_uuid(random));
  out.reply.token = wish;
  out.records.push_back(delegation_token_changed{out.reply.id, std::move(wish)});
  return out;
}

decision<changed_token> renew_token(const metadata::image& image, const std::string& id, std::string_view who,
                                    std::int64_t period_ms, const token_times& times, timestamp_ms now) {
  decision<changed_token> out;
  const auto* found = find_for(image, id, who, now, out.reply.outcome);
  if (found == nullptr) return out;
  auto renewed = *found;
  renewed.expires = after(now, period_ms <= 0 ? times.between_renewals_ms : period_ms, renewed.ends);
  out.reply.expires = renewed.expires;
  out.records.push_back(delegation_token_changed{id, std::move(renewed)});
  return out;
}

decision<changed_token> expire_token(const metadata::image& image, const std::string& id, std::string_view who,
                                     std::int64_t period_ms, timestamp_ms now) {
  decision<changed_token> out;
  const auto* found = find_for(image, id, who, now, out.reply.outcome);
  if (found == nullptr) return out;
  if (period_ms < 0) {
    out.reply.expires = now;
    out.records.push_back(delegation_token_changed{id, std::nullopt});
    return out;
  }
  auto shorter = *found;
  shorter.expires = after(now, period_ms, shorter.ends);
  out.reply.expires = shorter.expires;
  out.records.push_back(delegation_token_changed{id, std::move(shorter)});
  return out;
}

decision<revoked_tokens> revoke_tokens_of(const metadata::image& image, std::string_view principal, bool validate_only,
                                          timestamp_ms now) {
  decision<revoked_tokens> out;
  for (const auto& [id, token] : image.tokens()) {
    if (token->owner != principal && token->requester != principal) continue;
    if (token->expires >= now) ++out.reply.count;
    if (!validate_only) out.records.push_back(delegation_token_changed{id, std::nullopt});
  }
  return out;
}

decision<stored_revocations> store_revocations(const metadata::image& image, const std::string& principal,
                                               const metadata::session_revocations& added) {
  decision<stored_revocations> out;
  for (auto& one : metadata::add_revocations(image.revocations(), principal, added))
    out.records.emplace_back(std::move(one));
  return out;
}

std::vector<metadata::record> records_of_expired_tokens(const metadata::image& image, timestamp_ms now) {
  std::vector<metadata::record> ends;
  for (const auto& [id, token] : image.tokens()) {
    if (token->expires < now || token->ends < now) ends.push_back(delegation_token_changed{id, std::nullopt});
  }
  return ends;
}

}  // namespace jackdaw::controller
