// Sends a source's ACLs or quotas to the controller, and reports those that it will not apply.
#pragma once

#include <string_view>
#include <vector>

#include "jackdaw/link/omissions.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

// The results have views into the argument.
protocol::update_cluster_link_request::source_acl source_acl_of(const metadata::acl& entry);
protocol::update_cluster_link_request::source_quota source_quota_of(const metadata::client_quota_changed& copied);
// Replaces each list that is not null with views of the entries in the link's record.
void request_entries_of(const metadata::cluster_link& link, protocol::update_cluster_link_request& request);
link::omission omission_of(const metadata::acl& entry, std::string_view reason);

// Sends nothing in a dry run. Without `must_send`, also nothing if this shard's image is up to date. If a limit is
// exceeded, it fails after it has applied the revocations.
task<result<void>> update_access(const link_session* session, protocol::update_cluster_link_request request,
                                 bool must_send, std::vector<link::omission>* omitted);
// Fails closed for the mirrors when the source's ACLs are too large to read, because any of them may have been revoked.
// Returns `cause`.
task<result<void>> revoke_copied_grants(const link_session* session, error cause);

}  // namespace jackdaw::broker
