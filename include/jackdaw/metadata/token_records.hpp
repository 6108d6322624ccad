// Delegation tokens (KIP-48): credentials that a user gives its workers, so that they log in without its password.
// Also the revocations of console sessions.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/time.hpp"

namespace jackdaw::metadata {

struct delegation_token {
  std::string owner;                  // "User:alice": a client with the token acts as this user
  std::string requester;              // the user that asked for the token
  std::vector<std::string> renewers;  // users that may renew and end it, as the owner may
  timestamp_ms issued{};
  timestamp_ms expires{};  // unless it is renewed
  timestamp_ms ends{};     // even if it is renewed
  bool operator==(const delegation_token&) const = default;
};

struct revoked_session {
  timestamp_ms issued{};
  std::string id;
  auto operator<=>(const revoked_session&) const = default;
};

// The console sessions of one user that were signed out (session_revocations.hpp).
struct session_revocations {
  std::vector<revoked_session> sessions{};  // sorted and distinct
  timestamp_ms issued_before{};             // all sessions that were issued before this time are revoked too
  timestamp_ms expires{};                   // when the last session that was signed out expires
  bool operator==(const session_revocations&) const = default;
};

// Without `revoked`, the entry is removed. An empty `principal` stands for all users.
struct sessions_revoked {
  std::string principal;
  std::optional<session_revocations> revoked{};
  bool operator==(const sessions_revoked&) const = default;
};

}  // namespace jackdaw::metadata
