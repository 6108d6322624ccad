#include "jackdaw/security/session.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

#include "claim_filter.hpp"
#include "digests.hpp"
#include "jackdaw/security/access.hpp"
#include "jackdaw/security/login_policy.hpp"

namespace jackdaw::security {
namespace {

constexpr std::size_t group_hash_bytes = 8;

std::string session_hmac(std::string_view key, std::string_view text) {
  return hmac_of(metadata::scram_mechanism::sha_256, key, text);
}

bool parse_session_time(std::string_view text, timestamp_ms& out) {
  return std::from_chars(text.data(), text.data() + text.size(), out.value).ec == std::errc{} && out.value >= 0;
}

void append_token_rule(std::string& text, std::string_view name, std::string_view value) {
  if (!value.empty()) text.append(name).append(1, '=').append(value).push_back('\0');
}

}  // namespace

// Hashing the secret would initialize OpenSSL, which costs every node 2 MiB even without a console.
std::string derive_session_key(std::string_view process_secret) {
  return std::string(process_secret.substr(process_secret.size() / 2));
}

// ORIGIN.SUBJECT.ID.ISSUED.EXPIRES.[GROUPS.]SIGNATURE.
std::optional<session_claims> parse_session(std::string_view cookie) {
  std::array<std::string_view, 5> fields;
  for (auto& field : fields) {
    const auto end = cookie.find('.');
    if (end == std::string_view::npos || end == 0) return std::nullopt;
    field = cookie.substr(0, end);
    cookie.remove_prefix(end + 1);
  }
  auto subject = from_base64url(fields[1]);
  auto id = from_base64url(fields[2]);
  if (!subject || !id) return std::nullopt;
  session_claims claims{static_cast<session_origin>(fields[0][0]), std::move(*subject), std::move(*id)};
  if (!parse_session_time(fields[3], claims.issued) || !parse_session_time(fields[4], claims.expires))
    return std::nullopt;
  if (const auto end = cookie.find('.'); end != std::string_view::npos) {
    auto hashes = from_base64url(cookie.substr(0, end));
    if (!hashes) return std::nullopt;
    claims.group_hashes = std::move(*hashes);
  }
  return claims;
}

session_signer::session_signer(std::string_view cluster_key, std::string_view configured_secret)
    : key_(session_hmac(cluster_key, configured_secret)) {}

std::string session_signer::cookie_name() const {
  return "jackdaw_session_" + to_base64url(session_hmac(key_, "cookie name").substr(0, 6));
}

std::string session_signer::sign(const session_claims& claims, std::string_view credential) const {
  std::string cookie{static_cast<char>(claims.origin), '.'};
  for (const auto& field : {to_base64url(claims.subject), to_base64url(claims.id), std::to_string(claims.issued.value),
                            std::to_string(claims.expires.value)})
    cookie.append(field).push_back('.');
  if (!claims.group_hashes.empty()) cookie.append(to_base64url(claims.group_hashes)).push_back('.');
  return cookie + to_base64url(session_hmac(key_, cookie + std::string(credential)));
}

bool session_signer::verify(std::string_view cookie, const session_claims& claims, std::string_view credential) const {
  return are_same_secrets(sign(claims, credential), cookie);
}

std::string session_signer::hash_groups(const std::vector<std::string>& groups) const {
  std::string hashes;
  for (const auto& group : groups) hashes.append(session_hmac(key_, "Group:" + group), 0, group_hash_bytes);
  return hashes;
}

std::vector<std::string> session_group_names::resolve(const session_signer& signer, const metadata::image& image,
                                                      std::string_view hashes) {
  if (hashes.empty()) return {};
  if (auto name = signer.cookie_name(); name != cookie_name_ || acls_version_ != image.acls_made_by()) {
    constexpr std::string_view prefix = "Group:";
    std::set<std::string> in_acls{std::string(unknown_groups)};
    for (const auto& entry : image.acls()) {
      if (entry.key.principal.starts_with(prefix)) in_acls.insert(entry.key.principal.substr(prefix.size()));
    }
    by_hash_.clear();
    for (const auto& group : in_acls) by_hash_.emplace(signer.hash_groups({group}), group);
    cookie_name_ = std::move(name);
    acls_version_ = image.acls_made_by();
  }
  std::set<std::string> groups;
  for (std::size_t at = 0; at < hashes.size(); at += group_hash_bytes) {
    const auto [first, last] = by_hash_.equal_range(hashes.substr(at, group_hash_bytes));
    for (auto it = first; it != last; ++it) groups.insert(it->second);
  }
  return {groups.begin(), groups.end()};
}

std::string fingerprint_token_rules(const std::vector<const login_policy*>& policies) {
  std::set<std::string> of_listeners;
  for (const auto* policy : policies) {
    const auto& rules = policy->tokens;
    if (!policy->serves(oauth_mechanism) || rules.keys_url.empty()) continue;
    std::string text;
    append_token_rule(text, "groups", rules.groups_claim.text);
    if (rules.requires_groups) append_token_rule(text, "groups", "required");
    if (rules.claim_check) append_token_rule(text, "check", rules.claim_check->text());
    if (rules.requires_bearer_type) append_token_rule(text, "type", "Bearer");
    for (const auto& claim : rules.principal_claims) {
      append_token_rule(text, "principal", claim.path.text);
      append_token_rule(text, "prefix", claim.prefix);
    }
    // The JWKS URL is omitted, because it can differ between brokers.
    append_token_rule(text, "issuer", rules.issuer);
    append_token_rule(text, "subject", rules.subject_claim);
    for (const auto& audience : std::set<std::string>(rules.audiences.begin(), rules.audiences.end()))
      append_token_rule(text, "audience", audience);
    of_listeners.insert(std::move(text));
  }
  if (of_listeners.size() == 1 && of_listeners.begin()->empty()) return {};
  std::string text;
  for (const auto& rules : of_listeners) text.append(1, '\0').append(rules);
  return text;
}

}  // namespace jackdaw::security
