// JSON web tokens (RFC 7519) as logins by OAUTHBEARER have them (RFC 7628, KIP-255, KIP-768): whether one is signed by
// a key of the issuer's, meant for this server, and not over.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/security/claims.hpp"
#include "jackdaw/security/sasl.hpp"

namespace jackdaw::security {

inline constexpr std::string_view oauth_mechanism = "OAUTHBEARER";

// The public keys of an issuer, by their ids. Immutable.
class issuer_keys {
 public:
  // The text of a JSON web key set (RFC 7517): keys for RS256 to ES512; others are left out. Errors say what is wrong.
  static result<std::shared_ptr<const issuer_keys>> parse(std::string_view json);
  virtual ~issuer_keys() = default;

  // `id` is a token's `kid`, which several keys may have; empty: any key may be meant.
  virtual bool has(std::string_view id) const noexcept = 0;
  // `algorithm` as the token names it.
  virtual bool is_signed(std::string_view id, std::string_view algorithm, std::string_view text,
                         std::string_view signature) const = 0;
};

// Where the newest keys are put by who fetches them. Any thread.
class key_source {
 public:
  std::shared_ptr<const issuer_keys> keys() const { return keys_.load(); }  // null until they came
  void put(std::shared_ptr<const issuer_keys> keys) { keys_.store(std::move(keys)); }
  // Somebody has a token of a key that isn't among them: perhaps there are new ones.
  void miss() noexcept { is_missed_.store(true, std::memory_order_relaxed); }
  bool take_miss() noexcept { return is_missed_.exchange(false, std::memory_order_relaxed); }

 private:
  std::atomic<std::shared_ptr<const issuer_keys>> keys_;
  std::atomic<bool> is_missed_{false};
};

class claim_filter;

struct principal_claim {
  claim_path path;
  std::string prefix;
};

// sasl.oauthbearer.* and the JAAS options of a listener.
struct token_rules {
  std::string keys_url;  // empty: tokens that nobody signed are taken, for tests
  // Of the login module: by Kafka's ssl.* among them who fetches the keys knows whom to trust (KIP-768).
  std::map<std::string, std::string, std::less<>> keys_options;
  std::int64_t refresh_ms = 3'600'000;
  std::int64_t keys_expiry_ms = 0;     // keys that cannot be refreshed for this long are dropped; 0: never
  std::vector<std::string> audiences;  // one of them has to be named; empty: any
  bool splits_audience = false;        // as in Strimzi, a string `aud` is a list separated by spaces
  std::string issuer;                  // empty: any
  std::string subject_claim = "sub";
  std::vector<principal_claim> principal_claims{};    // replace subject_claim; the first one in the token applies
  std::shared_ptr<const claim_filter> claim_check{};  // oauth.custom.claim.check; null: none
  bool requires_bearer_type = false;                  // not checked for an ID token
  std::vector<std::string> option_warnings{};         // logged at startup
  claim_path groups_claim{};                          // jackdaw.oauth.groups.claim; not set: tokens have no groups
  bool requires_groups = false;                       // jackdaw.oauth.groups.claim.required
  // For an OpenID Connect ID token. Empty: not checked.
  std::string nonce{};
  std::string authorized_party{};  // the client ID; `azp` may be absent only if the token has a single audience
  // Returns the UserInfo response, and can block. Called only for a valid token that lacks a claim.
  std::function<result<std::string>()> fetch_userinfo{};
  std::int64_t skew_ms = 30'000;
  std::shared_ptr<key_source> source = std::make_shared<key_source>();
};

// Claims that describe the user, for the audit log. Users can often edit them, so they must not grant access.
struct token_profile {
  std::string name{};
  std::string email{};
  std::string preferred_username{};
  std::string oid{};  // Entra ID's object ID
};

struct verified_token {
  std::string subject;
  timestamp_ms expires{};
  std::vector<std::string> groups{};  // sorted and distinct; empty unless a groups claim is configured
  token_profile profile{};
};
// Errors are for the log; they have no part of the token but its claims.
result<verified_token> verify_token(std::string_view token, const token_rules& rules, timestamp_ms now);

// `rules` outlive it.
std::unique_ptr<sasl_exchange> make_oauth_exchange(const token_rules& rules, timestamp_ms now);

}  // namespace jackdaw::security
