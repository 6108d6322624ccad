// Console sessions that were signed out before they expired. Pure. At a limit, more sessions are revoked, never fewer.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::metadata {

// Beyond this, all of the user's sessions up to the oldest revoked one are revoked.
inline constexpr std::size_t revocations_per_user_max = 64;
// Beyond this, one user's entry is replaced by a revocation of everybody's sessions up to that entry's newest.
inline constexpr std::size_t revocation_users_max = 10'000;

bool is_revoked(const image::revocation_map& all, const std::string& principal, const revoked_session& session);
// Whether adding `added` would change nothing.
bool has_revocations(const image::revocation_map& all, const std::string& principal, const session_revocations& added);
// The changes that add `added`; none if has_revocations().
std::vector<sessions_revoked> add_revocations(const image::revocation_map& all, const std::string& principal,
                                              const session_revocations& added,
                                              std::size_t users_max = revocation_users_max);
// The changes that remove entries an hour after they expired, so that a broker with a slow clock accepts no session.
std::vector<sessions_revoked> expire_revocations(const image::revocation_map& all, timestamp_ms now);
void apply_revocation(image::revocation_map& all, edit_id edit, const sessions_revoked& change);

}  // namespace jackdaw::metadata
