// Plans a link's changes to this cluster's ACLs and quotas, and lists the entries that it skips. The functions are
// pure. The controller applies the plan, and the link coordinator builds its report from the plan.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/controller/decision.hpp"
#include "jackdaw/link/omissions.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/protocol/messages/update_cluster_link.hpp"

namespace jackdaw::controller {

using mirror_updates = decltype(protocol::update_cluster_link_request::mirrors);

struct skipped_acl {
  metadata::acl entry;
  std::string_view reason;  // a string constant
};

struct access_plan {
  verdict outcome;
  std::vector<metadata::record> records;  // only acl_changed and client_quota_changed
  metadata::cluster_link next;
  bool has_removals = false;        // includes entries that exist only in the link's record
  bool is_partial = false;          // more removals follow in the next request
  std::string_view exceeded_limit;  // the reason for withheld ACLs, as a string constant; the plan still applies
  std::vector<skipped_acl> skipped_acls;
  std::vector<link::omission> skipped_quotas;
};

// `missing` names the mirrors whose topics the source no longer lists, even if their state does not show that yet.
// `request.mirrors` names the mirrors that are about to be created, whose ACLs must exist first.
access_plan plan_access(const metadata::image& image, const metadata::cluster_link& current,
                        const protocol::update_cluster_link_request& request,
                        const std::set<std::string_view>& missing = {});

// For a cluster with allow.everyone.if.no.acl.found, where withholding or removing a resource's last ALLOW would open
// it to everyone. Adds a DENY without effect to the source's `acls`, for each mirror, group and transactional ID that
// has or had an ACL at the source. Sorts `acls`.
void add_placeholder_acls(const metadata::image& image, const metadata::cluster_link& current,
                          const mirror_updates& new_mirrors, std::vector<metadata::acl>& acls);
// The placeholders that close a resource because no ALLOW is left for it.
std::vector<metadata::acl> placeholders_without_grants(const metadata::image& image);
// The link's recorded ACLs, except the copied ALLOW ACLs that apply to a mirror.
std::vector<metadata::acl> acls_without_mirror_grants(const metadata::image& image,
                                                      const metadata::cluster_link& current);

// Returns the topic names that an ALLOW ACL or allow.everyone.if.no.acl.found would let a client access. The topics
// need not exist. The result contains views into `names`.
std::set<std::string_view> accessible_topic_names(const metadata::image& image, const std::vector<std::string>& names,
                                                  bool is_open_without_acls);

struct failback_acl_plan {
  std::set<metadata::acl> added;  // must be applied first
  std::set<metadata::acl> removed;
};

// The image's ACLs that the source revoked by deleting the ALLOW ACLs in `deleted`. They include the literal ACLs on
// `mirrors` with which an earlier, partial failback replaced a deleted pattern.
std::set<metadata::acl> revoked_local_acls(const metadata::image& image, const std::set<std::string_view>& mirrors,
                                           const std::vector<metadata::acl>& of_source,
                                           const std::set<metadata::acl>& deleted);
// Plans the ACL changes that remove from `mirrors` the permissions that the source has revoked or denied. `revoked`
// is the set of ALLOW ACLs that were deleted at the source. Permissions on writable topics do not change.
failback_acl_plan plan_failback_acls(const metadata::image& image, const std::set<std::string_view>& mirrors,
                                     const std::vector<metadata::acl>& of_source,
                                     const std::set<metadata::acl>& revoked, bool is_open_without_acls);

struct grant_check {
  std::set<std::string_view> topics;  // the topics of a failback, or of a promotion after a failback
  std::set<metadata::acl> accepted;   // the source's ACLs, and local ACLs that are about to be deleted
  std::vector<std::string> super_users{};
  std::string link_principal{};  // empty if unknown
};
// Returns the local ALLOW ACLs on the topics that the source lacks. An equivalent ACL at the source is not enough,
// because the link takes over, and can later revoke, only identical ACLs. If the cluster has no topics besides these
// and the link's mirrors, the check covers all ACLs on topics, groups and transactional IDs.
std::vector<metadata::acl> unmatched_grants(const metadata::image& image, const metadata::cluster_link& current,
                                            const grant_check& check);

// Returns no value if the image has no such quota.
std::optional<double> find_quota(const metadata::image& image, const metadata::quota_entity& entity,
                                 const std::string& key);

// For DeleteAcls. Rejects a DENY that a link's source has for a topic that is still its mirror.
verdict check_mirror_acl_deletion(const metadata::image& image, const std::vector<metadata::acl>& entries);

}  // namespace jackdaw::controller
