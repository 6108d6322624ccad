// Copies a source's ACLs, quotas and schemas, and blocks writes at the source for a promotion.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/link/omissions.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

class access_sync {
 public:
  // Copies ACLs and quotas, if the link's settings enable that. A dry run only fills omissions().
  task<result<void>> run(const link_session* session);
  // Copies the ACLs of the mirrors that this round will create, because a prefixed or wildcard ALLOW applies to a topic
  // as soon as it exists. After an error, the caller must not create the mirrors that a client could access.
  task<result<void>> prepare_mirrors(const link_session* session, std::vector<std::string> names);
  // After a failback, this cluster still has its own ACLs from before the failover, which the link does not remove.
  void warn_of_local_acls(const link_session& session, link_result& out) const;
  // Rejects a promotion that would make such ACLs apply to a writable topic again. Call it after run() has succeeded.
  void check_promotion(const link_session& session, const link_command& command, link_result& out) const;
  // The ACLs and quotas that the last round did not copy.
  const std::vector<link::omission>& omissions() const { return omissions_; }

 private:
  enum class source_authorizer { present, absent };

  task<result<source_authorizer>> sync_acls(const link_session* session, std::vector<link::omission>* omitted);
  task<> look_for_uncopied(const link_session* session);

  std::vector<link::omission> omissions_;
  std::vector<std::string> new_mirrors_;            // the mirrors that this round creates
  std::optional<std::vector<metadata::acl>> acls_;  // the source's ACLs at the last successful copy
  std::vector<link::omission> uncopied_;            // omissions because --acls or --quotas is off
  std::optional<time_point> looked_at_;
};

// Fails with errc::unsupported if the source has no authorizer.
task<result<std::vector<metadata::acl>>> read_source_acls(source_client* source, broker_id broker,
                                                          metadata::resource_type type);
// Copies the source's schemas. Does nothing without a registry URL.
task<result<void>> sync_schemas(shard_context& shard, link::registry_settings from, bool validate_only);
// Checks that the link's principal can read the ACLs and quotas that the link is configured to copy.
task<result<void>> check_access_permissions(source_client* source);
// Rejects turning on sync.acls if this broker would not enforce the ACLs.
result<void> check_local_authorizer(const shard_context& shard, const metadata::config_map& before,
                                    const link::settings& after);

// Returns the ACLs that the source lacks to deny writes to the ready topics of `promotion`, and changes nothing there.
// Rejects the topics that cannot be fenced.
task<std::vector<metadata::acl>> plan_fences(source_client* source, link_result* promotion);
// A topic remains ready once every source broker enforces its fence.
task<> fence_ready_topics(const link_session* session, const link::source_metadata* source,
                          const std::vector<metadata::acl>* missing, link_result* promotion);

}  // namespace jackdaw::broker
