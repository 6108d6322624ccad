#include "jackdaw/metadata/session_revocations.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>

namespace jackdaw::metadata {
namespace {

timestamp_ms just_after_issue(const revoked_session& session) {
  return timestamp_ms{std::min(session.issued.value, std::numeric_limits<std::int64_t>::max() - 1) + 1};
}

// An `issued_before` that covers the whole entry.
timestamp_ms revocation_horizon(const session_revocations& entry) {
  return entry.sessions.empty() ? entry.issued_before
                                : std::max(entry.issued_before, just_after_issue(entry.sessions.back()));
}

session_revocations merged_revocations(const image::revocation_map& all, const std::string& principal,
                                       session_revocations added) {
  auto& sessions = added.sessions;
  if (const auto* found = all.find(principal)) {
    sessions.insert(sessions.end(), (*found)->sessions.begin(), (*found)->sessions.end());
    added.issued_before = std::max(added.issued_before, (*found)->issued_before);
    added.expires = std::max(added.expires, (*found)->expires);
  }
  std::sort(sessions.begin(), sessions.end());
  sessions.erase(std::unique(sessions.begin(), sessions.end()), sessions.end());
  if (sessions.size() > revocations_per_user_max) {
    const auto& newest_dropped = sessions[sessions.size() - revocations_per_user_max - 1];
    added.issued_before = std::max(added.issued_before, just_after_issue(newest_dropped));
  }
  std::erase_if(sessions, [&added](const revoked_session& s) { return s.issued < added.issued_before; });
  return added;
}

}  // namespace

bool is_revoked(const image::revocation_map& all, const std::string& principal, const revoked_session& session) {
  const auto is_in_entry = [&](const std::string& key) {
    const auto* found = all.find(key);
    return found != nullptr &&
           (session.issued < (*found)->issued_before || std::ranges::count((*found)->sessions, session) != 0);
  };
  return is_in_entry(principal) || is_in_entry(std::string());
}

bool has_revocations(const image::revocation_map& all, const std::string& principal, const session_revocations& added) {
  const auto* found = all.find(principal);
  return found != nullptr && merged_revocations(all, principal, added) == **found;
}

std::vector<sessions_revoked> add_revocations(const image::revocation_map& all, const std::string& principal,
                                              const session_revocations& added, std::size_t users_max) {
  if (has_revocations(all, principal, added)) return {};
  std::vector<sessions_revoked> changes{sessions_revoked{principal, merged_revocations(all, principal, added)}};
  if (all.size() < users_max || principal.empty() || all.find(principal) != nullptr) return changes;
  std::string evicted;
  session_revocations for_all;
  for (const auto& [key, entry] : all) {
    const auto horizon = revocation_horizon(*entry);
    if (key.empty() || (!evicted.empty() && for_all.issued_before <= horizon)) continue;
    evicted = key;
    for_all = session_revocations{{}, horizon, entry->expires};
  }
  if (evicted.empty()) return changes;
  changes.push_back({std::string(), merged_revocations(all, std::string(), std::move(for_all))});
  changes.push_back({std::move(evicted), std::nullopt});
  return changes;
}

std::vector<sessions_revoked> expire_revocations(const image::revocation_map& all, timestamp_ms now) {
  constexpr std::int64_t clock_skew_ms = 3'600'000;
  std::vector<sessions_revoked> changes;
  for (const auto& [principal, entry] : all) {
    if (entry->expires.value < now.value - clock_skew_ms) changes.push_back({principal, std::nullopt});
  }
  return changes;
}

void apply_revocation(image::revocation_map& all, edit_id edit, const sessions_revoked& change) {
  if (change.revoked) {
    all.set(edit, change.principal, std::make_shared<const session_revocations>(*change.revoked));
  } else {
    all.erase(edit, change.principal);
  }
}

}  // namespace jackdaw::metadata
