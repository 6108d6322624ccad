// Finds the ALLOW ACLs that keep a failed-back topic accessible here regardless of the ACLs of its current primary.
#include <algorithm>

#include "access_scope.hpp"
#include "jackdaw/link/settings.hpp"

namespace jackdaw::controller {
namespace {

bool has_topics_outside_link(const metadata::image& image, const uuid& link_id, const topic_notes& topics) {
  for (const auto& [id, topic] : image.topics()) {
    if (!link::can_be_mirrored(topic->name()) || topics.contains(topic->name())) continue;
    const auto* mirror = image.find_mirror(id);
    if (mirror == nullptr || !mirror->is_read_only() || mirror->link_id != link_id) return true;
  }
  return false;
}

// Whether `acls` has a prefixed or wildcard ACL of which `entry` is the literal form for one topic.
bool has_pattern_for_literal(const std::set<metadata::acl>& acls, metadata::acl entry) {
  if (entry.type != metadata::resource_type::topic || entry.pattern != metadata::pattern_type::literal) return false;
  auto wildcard = entry;
  wildcard.name = metadata::any_name;
  entry.pattern = metadata::pattern_type::prefixed;
  for (; !entry.name.empty(); entry.name.pop_back()) {
    if (acls.contains(entry)) return true;
  }
  return acls.contains(wildcard);
}

bool is_exempt_grant(const metadata::acl& entry, const grant_check& check) {
  using metadata::acl_operation;
  if (std::ranges::find(check.super_users, entry.principal) != check.super_users.end()) return true;
  // The link's principal already reads the records at the source.
  return entry.principal == check.link_principal &&
         (entry.operation == acl_operation::read || entry.operation == acl_operation::describe ||
          entry.operation == acl_operation::describe_configs);
}

}  // namespace

std::vector<metadata::acl> unmatched_grants(const metadata::image& image, const metadata::cluster_link& current,
                                            const grant_check& check) {
  using enum metadata::resource_type;
  topic_notes topics;
  for (const auto name : check.topics) topics.emplace(name, std::string_view());
  std::set<metadata::acl> owned;
  for (const auto& [entry, is_owned] : current.mirrored_acls) {
    if (is_owned) owned.insert(entry);
  }
  // The clients of other topics may need any ACL that applies to none of the checked topics.
  const bool checks_all = !has_topics_outside_link(image, current.id, topics);
  std::vector<metadata::acl> unmatched;
  for (const auto& [entry, present] : image.acls()) {
    if (entry.permission != metadata::acl_permission::allow || check.accepted.contains(entry)) continue;
    const bool is_copyable =
        entry.type == topic ? link::can_be_mirrored(entry.name) : entry.type == group || entry.type == transactional_id;
    if (find_matching_topic(topics, entry) == nullptr && !(checks_all && is_copyable)) continue;
    if (is_exempt_grant(entry, check)) continue;
    if (!owned.contains(entry) || !has_pattern_for_literal(check.accepted, entry)) unmatched.push_back(entry);
  }
  return unmatched;
}

}  // namespace jackdaw::controller
