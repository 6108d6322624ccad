// Console sessions. A session is a signed cookie value, so every node can verify it without storing it.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::security {

enum class session_origin : char { password = 'p', bearer_token = 'b', delegation_token = 'd', oidc = 'o' };

// Browsers drop a cookie above 4096 bytes, including its name and attributes.
inline constexpr std::size_t session_cookie_bytes_max = 3950;
inline constexpr std::size_t session_groups_max = 300;

struct session_claims {
  session_origin origin = session_origin::password;
  std::string subject;  // the user's name, or the ID of a delegation token
  std::string id;       // random
  timestamp_ms issued{};
  timestamp_ms expires{};
  std::string group_hashes{};  // see session_signer::hash_groups
  bool operator==(const session_claims&) const = default;
};

// A key for a cluster that has none. It is half of `process_secret`; the other half keeps its other uses secret.
std::string derive_session_key(std::string_view process_secret);

// Does not verify the signature: the claims are needed to look up the credential for that.
std::optional<session_claims> parse_session(std::string_view cookie);

class session_signer {
 public:
  session_signer(std::string_view cluster_key, std::string_view configured_secret);

  // Differs between clusters, because browsers send a host's cookies to all of its ports.
  std::string cookie_name() const;
  // The signature covers the user's stored `credential`, so changing it ends the session. The cookie does not contain
  // it.
  std::string sign(const session_claims& claims, std::string_view credential) const;
  bool verify(std::string_view cookie, const session_claims& claims, std::string_view credential) const;
  // Eight bytes per group, because the names would not fit in a cookie. The hash is keyed, so a user who can name a
  // group cannot search for a collision.
  std::string hash_groups(const std::vector<std::string>& groups) const;

 private:
  std::string key_;
};

// Maps the group hashes of a session back to names. The names come from the current ACLs, so an ACL that is created
// after sign-in applies too. A group without ACLs affects no decision, and is omitted.
class session_group_names {
 public:
  // Sorted and distinct.
  std::vector<std::string> resolve(const session_signer& signer, const metadata::image& image, std::string_view hashes);

 private:
  metadata::edit_id acls_version_;
  std::string cookie_name_;  // identifies the key
  std::multimap<std::string, std::string, std::less<>> by_hash_;
};

struct login_policy;

// The listeners' token rules, which the signature of a bearer token's session covers. The cookie has no copy of the
// token, so the session must end when these rules change. Independent of the number and order of listeners.
std::string fingerprint_token_rules(const std::vector<const login_policy*>& policies);

}  // namespace jackdaw::security
