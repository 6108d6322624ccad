// Appends committed changes to the metadata feed, and wakes the shards that must act on them.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "context/feature_list.hpp"
#include "context/shard_context.hpp"
#include "entry/shard_feature.hpp"
#include "metadata_feed.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class metadata_publisher {
 public:
  metadata_publisher(shard_context& control_shard, const feature_list<shard_feature>& features)
      : shard_(control_shard), features_(features) {}

  // As cluster_state::publish_function. It waits for no other shard.
  void publish(std::shared_ptr<const metadata::delta> change, unique_function<void()> applied);
  // A shard has no logs of these deleted topics left. When that is true of all of a topic's owners, its name is free.
  void logs_removed(shard_id from, const std::vector<uuid>& topics);
  void wake_lagging();

 private:
  struct deletion {
    std::string name;
    shard_set owners;  // that may still have a log
  };

  shard_set affected_by(const metadata::delta& change) const;
  void add_owners(shard_set& to, const metadata::topic* topic) const;
  void append(const metadata_feed::update& next, const shard_set& affected);
  void wake(const std::vector<shard_id>& shards);

  shard_context& shard_;
  const feature_list<shard_feature>& features_;
  bool is_in_service_ = false;  // as shard_context::is_in_service will be after the published changes
  std::unordered_map<uuid, deletion> deletions_;
};

}  // namespace jackdaw::broker
