// Who may do what with which resource: the rules of Kafka's StandardAuthorizer (KIP-801), as functions of the cluster's
// ACLs. An entry that denies wins; then one that allows is enough; else the answer is no. Unlike in Kafka, entries for
// the caller's groups apply too.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::security {

// What the settings say of rights: authorizer.class.name, super.users, allow.everyone.if.no.acl.found.
struct access_policy {
  bool is_enforced = false;              // else everybody may do everything
  std::vector<std::string> super_users;  // "User:admin", in order
  bool is_open_without_acls = false;     // what no entry speaks of, everybody may use

  bool is_super(std::string_view principal) const noexcept;
};
access_policy access_policy_of(const broker_config& config);
// "User:admin;User:CN=node1", in order. Ignores groups.
std::vector<std::string> parse_super_users(std::string_view text);

inline constexpr std::string_view group_prefix = "Group:";
// The only group of a caller whose membership is unknown. Every group's DENY ACL applies to that caller, and no group's
// ALLOW ACL does. Neither a token nor an ACL can have an empty group name.
inline constexpr std::string_view unknown_groups = "";

// The groups have no default, because a decision without them would bypass their DENY ACLs.
struct asker {
  constexpr asker(std::string_view name, std::string_view address, std::span<const std::string> member_of) noexcept
      : principal(name), host(address), groups(member_of) {}

  bool has_unknown_groups() const noexcept { return !groups.empty() && groups.front() == unknown_groups; }
  // Whether `entry` is for this principal, for all users, or for one of the groups.
  bool is_subject_of(const metadata::acl& entry) const noexcept;

  std::string_view principal;           // "User:alice"
  std::string_view host;                // its address
  std::span<const std::string> groups;  // sorted, without group_prefix
};

struct resource {
  metadata::resource_type type = metadata::resource_type::topic;
  std::string_view name;
};

struct ruling {
  enum class reason : std::uint8_t {
    not_enforced,  // there is no authorizer
    super_user,
    allowed,     // by `entry`
    denied,      // by `entry`
    no_entry,    // nothing allows it
    no_entries,  // nobody has an entry for this resource
  };
  bool is_allowed = false;
  reason why = reason::no_entry;
  const metadata::acl* entry = nullptr;  // lives as long as the image
};

// The cost is a few look-ups: it grows with the entries that name this resource and this principal, not with all
// others. Groups add at most one look-up for each group that has entries on this resource.
ruling decide(const metadata::image& image, const access_policy& policy, const asker& who, metadata::acl_operation what,
              const resource& on);

// Whether there is any resource of this type with which `who` may do `what` (KIP-679). Goes through all entries of that
// type.
bool may_anywhere(const metadata::image& image, const access_policy& policy, const asker& who,
                  metadata::acl_operation what, metadata::resource_type type);

// The same for who has only a list of the entries, and wants to know why.
struct explanation {
  bool is_allowed = false;
  ruling::reason why = ruling::reason::no_entry;
  std::optional<metadata::acl> entry;  // that decides, if one does
};
explanation explain(const std::vector<metadata::acl>& all, const access_policy& policy, const asker& who,
                    metadata::acl_operation what, const resource& on);

// The operations that Kafka knows for resources of a type, in the order of their numbers.
const std::vector<metadata::acl_operation>& operations_of(metadata::resource_type type);

// Whether `host` of an entry speaks of this address.
bool is_host_in(std::string_view host, std::string_view address) noexcept;
// Whether it could speak of any: "*", an address, or a range.
bool is_host(std::string_view host) noexcept;

}  // namespace jackdaw::security
