// How a link changes this cluster's ACLs and quotas, and what it leaves out. Pure. The controller applies the plan,
// and the link coordinator reports from it.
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
  std::string_view reason;  // a constant
};

struct access_plan {
  verdict outcome;
  std::vector<metadata::record> records;  // only acl_changed and client_quota_changed
  metadata::cluster_link next;
  bool has_removals = false;        // also of what only the link's record holds
  bool is_partial = false;          // more removals follow in the next request
  std::string_view exceeded_limit;  // a constant: why ACLs are withheld. The plan must still be applied.
  std::vector<skipped_acl> skipped_acls;
  std::vector<link::omission> skipped_quotas;
};

// `missing` has the mirrors that the source does not list, although their state may not show it.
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

// Those of `names` that an ALLOW or the open default would let a client access, if they were topics. The result has
// views into `names`.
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
// The changes after which the old primary's ACLs no longer grant on `mirrors` what the source has revoked or denied.
// `revoked` has the ALLOW ACLs that were deleted at the source. Writable topics keep their access.
failback_acl_plan plan_failback_acls(const metadata::image& image, const std::set<std::string_view>& mirrors,
                                     const std::vector<metadata::acl>& of_source,
                                     const std::set<metadata::acl>& revoked, bool is_open_without_acls);

// Empty if the image has no such quota.
std::optional<double> find_quota(const metadata::image& image, const metadata::quota_entity& entity,
                                 const std::string& key);

// For DeleteAcls. Rejects a DENY that a link's source has for a topic that is still its mirror.
verdict check_mirror_acl_deletion(const metadata::image& image, const std::vector<metadata::acl>& entries);
// For DeleteAcls below level 4, where a link's record lacks the source's ACLs that already existed here. Adds the
// deleted ACLs to the record, so that the link does not create them.
void remember_deleted_acls(const metadata::image& image, const std::set<metadata::acl>& deleted,
                           std::vector<metadata::record>& records);

}  // namespace jackdaw::controller
