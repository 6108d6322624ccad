// The cluster's state at one point of the replicated log. Immutable: any thread that holds an image_ptr reads a
// consistent state without locks for as long as it likes. The next image shares with it everything that didn't change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/metadata/persistent_map.hpp"
#include "jackdaw/metadata/records.hpp"
#include "jackdaw/metadata/topic.hpp"

namespace jackdaw::metadata {

class image;
using image_ptr = std::shared_ptr<const image>;

// The last raft entry whose records an image holds; index 0 before the first.
struct log_position {
  raft_index index;
  raft_term term;
  constexpr auto operator<=>(const log_position&) const noexcept = default;
};

struct config_key {
  config_resource type = config_resource::topic;
  std::string name;
  auto operator<=>(const config_key&) const noexcept = default;
};

using remote_log_ptr = std::shared_ptr<const remote_log>;

// A topic that is tiered, or once was.
struct remote_topic {
  remote_generation generation{0};
  bool is_tiered = false;
  persistent_map<partition_id, remote_log_ptr> logs{};  // only partitions with a commit in this generation
};

class image {
 public:
  using topic_names = persistent_map<std::string, uuid>;
  using topic_map = persistent_map<uuid, topic_ptr>;
  using config_resources = persistent_map<config_key, std::shared_ptr<const config_map>>;
  // The quotas of an entity, by key.
  using quota_values = std::map<std::string, double, std::less<>>;
  using quota_map = persistent_map<quota_entity, std::shared_ptr<const quota_values>>;
  using credential_map = persistent_map<scram_user, std::shared_ptr<const scram_credential>>;
  using token_map = persistent_map<std::string, std::shared_ptr<const delegation_token>>;
  using revocation_map = persistent_map<std::string, std::shared_ptr<const session_revocations>>;
  struct present {};
  using acl_set = persistent_map<acl, present>;
  using broker_map = persistent_map<broker_id, std::shared_ptr<const broker_registered>>;
  using remote_topic_map = persistent_map<uuid, remote_topic>;
  using remote_deletion_map = persistent_map<remote_deletion, std::string>;  // the value is the topic's name
  using restored_tail_map = persistent_map<std::pair<uuid, partition_id>, restored_tail>;
  using link_map = persistent_map<std::string, std::shared_ptr<const cluster_link>>;
  using mirror_map = persistent_map<uuid, std::shared_ptr<const mirror_topic>>;

  static image_ptr empty();

  const log_position& position() const noexcept { return position_; }
  const std::string& cluster_id() const noexcept { return cluster_id_; }  // empty until cluster_created
  std::int16_t automatic_format_level() const noexcept { return automatic_format_level_; }  // see cluster_created
  const std::string& session_key() const noexcept { return session_key_; }                  // see cluster_created
  std::int64_t import_index() const noexcept { return import_index_; }                      // see cluster_created
  bool is_imported() const noexcept { return import_index_ > 0; }
  // The first producer id that no broker has got yet.
  producer_id next_producer_id() const noexcept { return next_producer_id_; }
  const std::map<std::string, std::int16_t, std::less<>>& features() const noexcept { return features_; }
  // 0 if the feature is not set.
  std::int16_t feature_level(std::string_view name) const noexcept {
    const auto found = features_.find(name);
    return found == features_.end() ? std::int16_t{0} : found->second;
  }

  // Pointers and references live as long as the image.
  const topic* find_topic(std::string_view name) const noexcept;
  const topic* find_topic(const uuid& id) const noexcept;
  const partition_state* find_partition(const uuid& topic, partition_id p) const noexcept;
  std::size_t topic_count() const noexcept { return topics_.size(); }
  std::size_t partition_count() const noexcept { return partition_count_; }
  // The number of allocated partitions without a leader.
  std::size_t leaderless_count() const noexcept { return leaderless_count_; }
  // In the order of names (bytes); lower_bound(name) starts in the middle. Values go to find_topic.
  const topic_names& names() const noexcept { return names_; }
  const topic_map& topics() const noexcept { return topics_; }

  // Explicitly set keys of a resource; an empty map if there are none.
  const config_map& configs(config_resource type, std::string_view name) const noexcept;
  const config_resources& all_configs() const noexcept { return configs_; }

  // Client quotas that were set (KIP-546).
  const quota_map& quotas() const noexcept { return quotas_; }

  // The SCRAM credential of a user (KIP-554); null if there is none.
  const scram_credential* find_credential(const scram_user& of) const noexcept;
  const credential_map& credentials() const noexcept { return credentials_; }

  // By id; those that have expired stay until the controller removes them.
  const token_map& tokens() const noexcept { return tokens_; }
  // By principal; see session_revocations.hpp.
  const revocation_map& revocations() const noexcept { return revocations_; }

  // In the order of acl's fields; security/access.hpp decides by them.
  const acl_set& acls() const noexcept { return acls_; }
  // If two images of this process have the same id here, their ACLs are equal.
  edit_id acls_made_by() const noexcept { return acls_made_by_; }

  const broker_registered* find_broker(broker_id id) const noexcept;
  const broker_map& brokers() const noexcept { return brokers_; }

  // Key prefixes in the object store, by root_index. The last is this cluster's own.
  const std::vector<std::string>& remote_roots() const noexcept { return remote_roots_; }
  const std::vector<std::int64_t>& root_recovery_generations() const noexcept { return root_recovery_generations_; }
  const remote_topic_map& remote_topics() const noexcept { return remote_topics_; }
  const remote_deletion_map& remote_deletions() const noexcept { return remote_deletions_; }
  const remote_claim& claim() const noexcept { return claim_; }
  const restored_tail_map& restored_tails() const noexcept { return restored_tails_; }
  // Equals the topic's remote.storage.enable.
  bool is_tiered(const uuid& topic_id) const noexcept;
  // 0 until tiering is first disabled.
  remote_generation remote_generation_of(const uuid& topic_id) const noexcept;
  // Null before the first commit of the current generation.
  const remote_log* find_remote_log(const uuid& topic_id, partition_id p) const noexcept;
  // The same, for a holder that outlives the image.
  remote_log_ptr share_remote_log(const uuid& topic_id, partition_id p) const noexcept;

  // Cluster links by name, and mirror topics by topic ID, including promoted ones (link_records.hpp).
  const link_map& links() const noexcept { return links_; }
  const cluster_link* find_link(std::string_view name) const noexcept;
  const mirror_map& mirrors() const noexcept { return mirrors_; }
  const mirror_topic* find_mirror(const uuid& topic_id) const noexcept;
  // Empty until the first link is created.
  const producer_ids_skipped& skipped_producer_ids() const noexcept { return skipped_producer_ids_; }

  // The same state at the same position, whatever records led to it.
  bool operator==(const image& other) const;

  // The records that make this image from the empty one, in an order that applies: the content of a snapshot.
  void for_each_record(const std::function<void(record)>& yield) const;

  // Counts and order of everything; O(n), for tests.
  void check() const;

 private:
  friend class image_builder;

  log_position position_;
  std::string cluster_id_;
  std::int16_t automatic_format_level_ = 0;
  std::string session_key_;
  std::int64_t import_index_ = 0;
  producer_id next_producer_id_{0};
  std::map<std::string, std::int16_t, std::less<>> features_;
  topic_names names_;
  topic_map topics_;
  std::size_t partition_count_ = 0;
  std::size_t leaderless_count_ = 0;
  config_resources configs_;
  broker_map brokers_;
  quota_map quotas_;
  credential_map credentials_;
  acl_set acls_;
  edit_id acls_made_by_;
  token_map tokens_;
  revocation_map revocations_;
  std::vector<std::string> remote_roots_;
  std::vector<std::int64_t> root_recovery_generations_;
  remote_topic_map remote_topics_;
  remote_deletion_map remote_deletions_;
  remote_claim claim_;
  restored_tail_map restored_tails_;
  link_map links_;
  mirror_map mirrors_;
  producer_ids_skipped skipped_producer_ids_;
};

}  // namespace jackdaw::metadata
