#include "withheld_mirrors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "access_sync.hpp"
#include "access_updates.hpp"
#include "failback_acls.hpp"
#include "jackdaw/controller/mirror_access.hpp"

namespace jackdaw::broker {
namespace {

// The topics of this cluster that the source has mirrored and then promoted.
std::set<std::string_view> topics_promoted_by(const protocol::describe_cluster_links_response& source,
                                              const metadata::image& image) {
  using metadata::mirror_state;
  std::set<std::string_view> names;
  for (const auto& m : source.mirrors) {
    if (m.source_cluster_id == image.cluster_id() && mirror_state{m.state} == mirror_state::promoted)
      names.insert(m.name);
  }
  return names;
}

// The ALLOW ACLs on topics that the source copied from this cluster and has deleted. Empty unless the source has
// promoted a topic of this cluster, because two links in opposite directions do not imply a failover.
std::set<metadata::acl> grants_deleted_by_new_primary(const metadata::image& image,
                                                      const protocol::describe_cluster_links_response& source) {
  using namespace metadata;
  const bool has_promoted = !topics_promoted_by(source, image).empty();
  std::set<acl> found;
  for (const auto& row : source.links) {
    if (!has_promoted || row.source_cluster_id != image.cluster_id()) continue;
    for (const auto& a : row.deleted_acls) {
      acl entry{resource_type{a.resource_type},
                pattern_type{a.pattern_type},
                std::string(a.resource_name),
                std::string(a.principal),
                acl_permission{a.permission_type},
                acl_operation{a.operation},
                std::string(a.host)};
      if (entry.type == resource_type::topic && entry.permission == acl_permission::allow)
        found.insert(std::move(entry));
    }
  }
  return found;
}

auto first_name_matching(const std::set<std::string_view>& names, const metadata::acl& entry) {
  if (entry.pattern != metadata::pattern_type::prefixed)
    return entry.name == metadata::any_name ? names.begin() : names.find(entry.name);
  const auto found = names.lower_bound(entry.name);
  return found != names.end() && found->starts_with(entry.name) ? found : names.end();
}

// The source may have revoked these ALLOW ACLs while no link recorded it. An ACL that matches an existing mirror is
// left out, because the operator has accepted it at the failback or added it since.
std::set<metadata::acl> grants_unchecked_by_failback(const link_session& session, const metadata::cluster_link& current,
                                                     const std::set<std::string_view>& new_mirrors,
                                                     const std::vector<metadata::acl>& of_source) {
  std::set<metadata::acl> accepted(of_source.begin(), of_source.end());
  // The link revokes its own ACLs before it creates a mirror.
  for (const auto& [entry, is_owned] : current.mirrored_acls) {
    if (is_owned) accepted.insert(entry);
  }
  std::set<std::string_view> mirrors;
  for (const auto& [name, local] : link::topics_of_link(*session.shard.image, current.id)) {
    if (local.mirror->is_read_only()) mirrors.insert(local.topic->name());
  }
  std::set<metadata::acl> found;
  for (auto& entry : find_unmatched_grants(session, new_mirrors, std::move(accepted))) {
    // Access to a topic's metadata does not justify a standby without its records.
    using metadata::acl_operation;
    if (entry.operation == acl_operation::describe || entry.operation == acl_operation::describe_configs) continue;
    if (entry.type == metadata::resource_type::topic && first_name_matching(mirrors, entry) == mirrors.end())
      found.insert(std::move(entry));
  }
  return found;
}

withheld_mirrors mirrors_matching_grants(std::set<std::string_view> names, const std::set<metadata::acl>& revoked) {
  withheld_mirrors withheld;
  for (const auto& entry : revoked) {
    for (auto name = first_name_matching(names, entry); name != names.end(); name = first_name_matching(names, entry)) {
      withheld[std::string(*name)] = fmt::format(
          "an ACL in this cluster can grant access that the source has revoked: {}. Remove it with "
          "`jackdaw acl remove`, or add it at the source",
          omission_of(entry, {}).name);
      names.erase(name);
    }
  }
  return withheld;
}

}  // namespace

task<result<withheld_mirrors>> find_mirrors_with_revoked_grants(const link_session* session,
                                                                const std::vector<link::mirror_update>* creations) {
  if (!session->shard.access.is_enforced && !session->shard.has_authorizer()) co_return withheld_mirrors();
  std::vector<std::string> names;
  for (const auto& update : *creations) names.emplace_back(update.name);
  const auto image = session->shard.image;
  const auto* current = image->find_link(session->link.name);
  if (names.empty() || current == nullptr || image->acls().size() == 0) co_return withheld_mirrors();
  protocol::describe_cluster_links_request request;
  request.include_deleted_acls = true;
  const auto links = co_await call(to_source(session->source), request);
  // Only Jackdaw supports the request, and only Jackdaw can have been this cluster's standby.
  if (!links && links.error().code == errc::unsupported) co_return withheld_mirrors();
  if (!links) co_return links.error();
  if (links->body.error_code != protocol::error_code::none)
    co_return fail(errc::busy, link::source_error("DescribeClusterLinks", links->body.error_code));
  const bool has_failed_back = metadata::has_failed_back(*image, *current);
  // A former topic that is deleted and copied in full fails back without fork points.
  const auto promoted = topics_promoted_by(links->body, *image);
  if (!has_failed_back && std::ranges::any_of(names, [&](const auto& name) { return promoted.contains(name); })) {
    const auto recorded = co_await create_failback_marker(session->shard, current->source_cluster_id);
    if (!recorded) co_return recorded.error();
  }
  const auto granted = controller::accessible_topic_names(*image, names, false);
  const auto deleted = grants_deleted_by_new_primary(*image, links->body);
  if (granted.empty() || (promoted.empty() && !has_failed_back)) co_return withheld_mirrors();
  const auto of_source =
      co_await read_source_acls(&session->source, source_client::any_broker, metadata::resource_type::topic);
  if (!of_source) co_return of_source.error();
  auto revoked = controller::revoked_local_acls(*image, granted, *of_source, deleted);
  revoked.merge(grants_unchecked_by_failback(*session, *current, granted, *of_source));
  co_return mirrors_matching_grants(granted, revoked);
}

}  // namespace jackdaw::broker
