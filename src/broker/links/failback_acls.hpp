// Carries the ACL deletions and quota changes of a standby back to the old primary.
#pragma once

#include <set>
#include <string_view>

#include "jackdaw/protocol/messages/describe_cluster_links.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

// On the standby. Also adds the outdated quotas. The links of `out` must be from `image`, and get views into it.
void add_deleted_acls(const metadata::image& image, protocol::describe_cluster_links_response& out);

// Makes metadata::has_failed_back() true for the links to that source.
task<result<void>> create_failback_marker(shard_context& shard, std::string source_cluster_id);

// controller::unmatched_grants(), with the exemptions for super users and the link's principal.
std::vector<metadata::acl> find_unmatched_grants(const link_session& session, std::set<std::string_view> topics,
                                                 std::set<metadata::acl> accepted);
// On the old primary. Rejects the ready topics of `out` and returns true if an ALLOW ACL that is not in `accepted`
// applies to `topics`, unless the command skips this check. The link cannot tell whether the source revoked such an
// ACL, and other topics may need it, so the operator must decide.
bool reject_unmatched_grants(const link_session& session, const link_command& command,
                             std::set<std::string_view> topics, std::set<metadata::acl> accepted, link_result& out);

// On the old primary, before the topics of `out` become mirrors, so that outdated ACLs never apply to copied records.
// If it fails, the ready topics wait. A plan only lists the deletions. A rejected failback changes no ACL.
// Sets `matched` to the local ALLOW ACLs that pass the check because the source also has them.
task<> carry_back_acl_changes(const link_session* session, const link_command* command,
                              const protocol::describe_cluster_links_response* source,
                              std::vector<metadata::acl>* matched, link_result* out);
// On the old primary, after the attempt that gave `out`. A plan only lists the changes.
task<> carry_back_quota_changes(const link_session* session, const link_command* command,
                                const protocol::describe_cluster_links_response* source, link_result* out);

}  // namespace jackdaw::broker
