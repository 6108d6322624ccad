// The limits on the ACLs that a link copies, and the errors for exceeding them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "jackdaw/controller/cluster_links.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::controller {

inline constexpr std::string_view too_many_allow_acls =
    "Too many ACLs: the link has reached its limit of 100,000 ACLs or 10 MiB, and copies no new ALLOW ACLs. "
    "Revocations still apply. Remove ACLs at the source, or add its prefixed and wildcard ACLs here";
inline constexpr std::string_view too_many_deny_acls =
    "Too many ACLs: the source's DENY ACLs exceed the link's limit of 200,000 ACLs or 20 MiB, so the link removes the "
    "ALLOW ACLs that it copied. Remove ACLs at the source";
inline constexpr std::string_view too_many_literal_denials =
    "Too many ACLs: a prefixed or wildcard DENY ACL is copied unchanged instead of once for each mirror, so it also "
    "applies to writable topics";
inline constexpr std::string_view too_many_replacements =
    "Too many ACLs: a prefixed or wildcard ACL that the source has removed cannot be replaced with literal ACLs for "
    "the topics that keep their ACLs. An ALLOW is removed for them too, and a DENY stays";

// Replacing patterns is the only way in which a link creates ACLs that it does not record.
inline constexpr std::size_t cluster_acls_max_for_replacements = 1'000'000;

// In percent of mirrored_access_entries_max and mirrored_access_bytes_max.
enum class acl_limit : std::uint8_t { optional_entries = 50, normal = 100, revocations = 200 };

struct acl_usage {
  std::size_t entries = 0;
  std::size_t bytes = 0;

  static std::size_t bytes_of(const metadata::acl& a) { return a.name.size() + a.principal.size() + a.host.size(); }
  acl_usage plus(const metadata::acl& entry) const { return {entries + 1, bytes + bytes_of(entry)}; }
  acl_usage minus(const metadata::acl& entry) const { return {entries - 1, bytes - bytes_of(entry)}; }
  bool is_within(acl_limit limit) const {
    const auto percent = static_cast<std::size_t>(limit);
    return entries <= mirrored_access_entries_max * percent / 100 && bytes <= mirrored_access_bytes_max * percent / 100;
  }
};

}  // namespace jackdaw::controller
