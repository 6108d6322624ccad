// From one image to the next, and what changed on the way: brokers react to deltas and never scan all partitions.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/metadata/partition_set.hpp"

namespace jackdaw::metadata {

struct topic_name_and_id {
  std::string name;
  uuid id;
  auto operator<=>(const topic_name_and_id&) const noexcept = default;
};

// What differs between two images, each thing once. A topic that was created and deleted in between is in neither
// list; the partitions of created topics are all in `partitions`, those of deleted topics are not.
struct delta {
  image_ptr before;
  image_ptr after;
  std::set<topic_name_and_id> created_topics;
  std::set<topic_name_and_id> deleted_topics;  // look their partitions up in `before`
  partition_set partitions;                    // created or changed; look both states up in the images
  // The subset that is allocated in `after`. Only these have logs, so shards can ignore the rest.
  partition_set allocated_partitions;
  std::set<config_key> configs;
  std::set<broker_id> brokers;  // registered, changed or removed
  std::set<quota_entity> quotas;
  std::set<scram_user> credentials;
  bool acls = false;
  std::set<std::string> tokens;
  std::set<std::string> revocations;
  bool producer_ids = false;
  bool features = false;
  // Partitions in `after` whose remote log or restored tail changed. A commit doesn't add its partition to
  // `partitions`.
  partition_set remote_logs;
  // Topics of `after` for which tiering was enabled or disabled, or both. They are also in `configs`.
  std::set<uuid> remote_topics;
  bool remote_roots = false;
  bool remote_deletions = false;
  bool claim = false;
  std::set<std::string> links;
  std::set<uuid> mirrors;  // topics of `after`. They are also in `configs`.

  bool empty() const noexcept;
};

class image_builder {
 public:
  explicit image_builder(image_ptr base);

  // One record. An error means that the record doesn't fit the state (an unknown topic, a partition number with a
  // gap): the log is damaged or was written by something else. Nothing has changed then.
  result<void> apply(const record& r);

  // The state so far, for deciding on it before it is published. Lives until the next apply() or finish().
  const image& current() const noexcept { return next_; }

  // Publishes what was applied since the constructor or the last finish(), as the state at `position`. The builder
  // goes on from there.
  delta finish(const log_position& position);

 private:
  result<void> on(const cluster_created& r);
  result<void> on(const feature_level_set& r);
  result<void> on(const topic_created& r);
  result<void> on(const topic_deleted& r);
  result<void> on(const partition_created& r);
  result<void> on(const partition_changed& r);
  result<void> on(const partitions_stored& r);
  result<void> on(const config_changed& r);
  result<void> on(const broker_registered& r);
  result<void> on(const broker_changed& r);
  result<void> on(const broker_removed& r);
  result<void> on(const producer_ids_allocated& r);
  result<void> on(const client_quota_changed& r);
  result<void> on(const scram_credential_changed& r);
  result<void> on(const acl_changed& r);
  result<void> on(const delegation_token_changed& r);
  result<void> on(const sessions_revoked& r);
  result<void> on(const remote_root_added& r);
  result<void> on(const remote_topic_changed& r);
  result<void> on(const remote_log_changed& r);
  result<void> on(const remote_deletion_changed& r);
  result<void> on(const remote_claim& r);
  result<void> on(const restored_tail_changed& r);
  result<void> on(const link_changed& r);
  result<void> on(const mirror_changed& r);
  result<void> on(const producer_ids_skipped& r);
  // Records of groups and transactions are for the coordinator.
  result<void> on(const group_stored&) { return {}; }
  result<void> on(const group_removed&) { return {}; }
  result<void> on(const offsets_committed&) { return {}; }
  result<void> on(const offsets_removed&) { return {}; }
  result<void> on(const transaction_stored&) { return {}; }
  result<void> on(const transaction_removed&) { return {}; }
  result<void> on(const offsets_pending&) { return {}; }
  result<void> on(const offsets_settled&) { return {}; }
  result<void> on(const group_changed&) { return {}; }
  result<void> on(const registry_changed&) { return {}; }  // the schema registry's own part of the state
  topic* mutable_topic(const uuid& id);
  // Replaces a partition's state, or appends the partition.
  void store(topic& target, partition_id p, pooled_state_ptr pooled);
  void store_one(const uuid& id, partition_id p, const partition_state& state);

  edit_id edit_;
  image next_;
  delta changes_;
  state_pool states_;
};

// `position` and the records of a whole snapshot, from the empty image.
result<image_ptr> image_from_snapshot(const log_position& position, const std::vector<record>& records);

}  // namespace jackdaw::metadata
