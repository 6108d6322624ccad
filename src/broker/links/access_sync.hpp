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
  // Copies ACLs and quotas, if the link's settings ask for them. A dry run only fills omissions().
  task<result<void>> run(const link_session* session);
  // Copies the ACLs of the mirrors that this round will create, because a prefixed or wildcard ALLOW applies to a topic
  // as soon as it exists. If it fails, those that a client could access must not be created.
  task<result<void>> prepare_mirrors(const link_session* session, std::vector<std::string> names);
  // After a failback, this cluster still has its own ACLs from before the failover, which the link does not remove.
  void warn_of_local_acls(const link_session& session, link_result& out) const;
  // The ACLs and quotas that the last round did not copy.
  const std::vector<link::omission>& omissions() const { return omissions_; }

 private:
  task<result<void>> sync_acls(const link_session* session, std::vector<link::omission>* omitted);
  task<> look_for_uncopied(const link_session* session);

  std::vector<link::omission> omissions_;
  std::vector<std::string> new_mirrors_;            // of this round
  std::optional<std::vector<metadata::acl>> acls_;  // what the source had when they were last copied
  std::vector<link::omission> uncopied_;            // of the parts that are turned off
  std::optional<time_point> looked_at_;
};

// Adds the ACLs that it cannot represent to `omitted`.
task<result<std::vector<metadata::acl>>> read_source_acls(source_client* source, broker_id broker,
                                                          metadata::resource_type type,
                                                          std::vector<link::omission>* omitted = nullptr);
// Does nothing without a registry URL.
task<result<void>> sync_schemas(shard_state& shard, link::registry_settings from, bool validate_only);
// Only reads what access_sync would copy.
task<result<void>> check_access_permissions(source_client* source);
// Rejects turning on sync.acls if this broker would not enforce the ACLs.
result<void> check_local_authorizer(const shard_state& shard, const metadata::config_map& before,
                                    const link::settings& after);

// Denies writes to the ready topics of `promotion`, unless `validate_only`. A topic remains ready once every source
// broker enforces its fence.
task<> fence_ready_topics(const link_session* session, const link::source_metadata* source, bool validate_only,
                          link_result* promotion);

}  // namespace jackdaw::broker
