#include "jackdaw/controller/acls.hpp"

#include <set>
#include <string>
#include <utility>

#include "jackdaw/controller/mirror_access.hpp"

namespace jackdaw::controller {
namespace {

using metadata::acl;
using metadata::acl_operation;
using metadata::acl_permission;
using metadata::pattern_type;
using metadata::resource_type;
using protocol::error_code;
using creation = protocol::create_acls_request::acl_creation;

template <class Number>
bool is_in(std::int8_t value, Number first, Number last) noexcept {
  return value >= static_cast<std::int8_t>(first) && value <= static_cast<std::int8_t>(last);
}

// A principal is TYPE:NAME.
bool is_principal(std::string_view text) noexcept {
  const auto colon = text.find(':');
  return colon != std::string_view::npos && colon != 0 && colon + 1 < text.size();
}

verdict check(const creation& c) {
  const auto wrong = [](std::string why) { return refuse(error_code::invalid_request, std::move(why)); };
  if (!is_in(c.resource_type, resource_type::topic, resource_type::user)) return wrong("Invalid resource type");
  if (!is_in(c.resource_pattern_type, pattern_type::literal, pattern_type::prefixed))
    return wrong("Invalid pattern type: expected LITERAL or PREFIXED");
  if (!is_in(c.operation, acl_operation::all, acl_operation::two_phase_commit)) return wrong("Invalid operation type");
  if (!is_in(c.permission_type, acl_permission::deny, acl_permission::allow)) return wrong("Invalid permission type");
  if (c.resource_name.empty()) return wrong("Resource name should not be empty");
  if (static_cast<resource_type>(c.resource_type) == resource_type::cluster &&
      c.resource_name != metadata::cluster_resource) {
    return wrong("The only valid name for the CLUSTER resource is " + std::string(metadata::cluster_resource));
  }
  if (!is_principal(c.principal))
    return wrong("Could not parse principal from `" + std::string(c.principal) +
                 "` (no colon is present separating the "
                 "principal type from the principal name)");
  return {};
}

acl entry_of(const creation& c) {
  return {static_cast<resource_type>(c.resource_type),
          static_cast<pattern_type>(c.resource_pattern_type),
          std::string(c.resource_name),
          std::string(c.principal),
          static_cast<acl_permission>(c.permission_type),
          static_cast<acl_operation>(c.operation),
          std::string(c.host)};
}

bool fits_name(const acl& entry, pattern_type pattern, std::string_view name) noexcept {
  if (pattern != pattern_type::match) return entry.name == name;
  if (entry.pattern == pattern_type::prefixed) return name.starts_with(entry.name);
  return entry.name == name || entry.name == metadata::any_name;
}

}  // namespace

bool are_filter_numbers(std::int8_t type, std::int8_t pattern, std::int8_t operation, std::int8_t permission) noexcept {
  return is_in(type, resource_type::any, resource_type::user) &&
         is_in(pattern, pattern_type::any, pattern_type::prefixed) &&
         is_in(operation, acl_operation::any, acl_operation::two_phase_commit) &&
         is_in(permission, acl_permission::any, acl_permission::allow);
}

bool acl_filter::fits(const acl& entry) const noexcept {
  const bool is_of_pattern = pattern == pattern_type::any || pattern == pattern_type::match || pattern == entry.pattern;
  return is_of_pattern && (type == resource_type::any || type == entry.type) &&
         (!name || fits_name(entry, pattern, *name)) && (!principal || *principal == entry.principal) &&
         (!host || *host == entry.host) && (operation == acl_operation::any || operation == entry.operation) &&
         (permission == acl_permission::any || permission == entry.permission);
}

std::vector<acl> find_acls(const metadata::image& image, const acl_filter& filter) {
  std::vector<acl> found;
  const auto& all = image.acls();
  if (!filter.name || filter.pattern == pattern_type::match) {
    for (const auto& [entry, there] : all) {
      if (filter.fits(entry)) found.push_back(entry);
    }
    return found;
  }
  // Tools send one filter for each ACL that they delete, so a filter with a name must not scan all ACLs.
  for (auto type = std::to_underlying(resource_type::topic); type <= std::to_underlying(resource_type::user); ++type) {
    for (const auto pattern : {pattern_type::literal, pattern_type::prefixed}) {
      const metadata::acl_place first{resource_type{type}, pattern, *filter.name, filter.principal.value_or("")};
      for (auto at = all.lower_bound(first); at != all.end(); ++at) {
        const acl& entry = at.key();
        if (entry.type != first.type || entry.pattern != pattern || entry.name != first.name) break;
        if (filter.principal && entry.principal != *filter.principal) break;
        if (filter.fits(entry)) found.push_back(entry);
      }
    }
  }
  return found;
}

decision<std::vector<created_acl>> create_acls(const metadata::image& image,
                                               const protocol::create_acls_request& asked) {
  decision<std::vector<created_acl>> out;
  std::set<acl> made;
  for (const auto& c : asked.creations) {
    out.reply.push_back({check(c)});
    if (!out.reply.back().outcome.ok()) continue;
    auto entry = entry_of(c);
    if (image.acls().find(entry) != nullptr || !made.insert(entry).second) continue;
    out.records.push_back(metadata::acl_changed{std::move(entry)});
  }
  return out;
}

decision<std::vector<deleted_acls>> delete_acls(const metadata::image& image,
                                                const protocol::delete_acls_request& asked) {
  decision<std::vector<deleted_acls>> out;
  std::set<acl> removed;
  for (const auto& f : asked.filters) {
    auto& row = out.reply.emplace_back();
    const auto filter = filter_of(f);
    if (!filter) {
      row.outcome = refuse(error_code::invalid_request, "The ACL filter contains an unknown enum value");
      continue;
    }
    row.entries = find_acls(image, *filter);
    row.outcome = check_mirror_acl_deletion(image, row.entries);
    if (!row.outcome.ok()) row.entries.clear();
    for (const auto& entry : row.entries) {
      if (removed.insert(entry).second) out.records.push_back(metadata::acl_changed{entry, false});
    }
  }
  return out;
}

}  // namespace jackdaw::controller
