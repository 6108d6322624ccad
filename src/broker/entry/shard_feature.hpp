// How a feature, such as tiered storage or share groups, attaches to the broker's core.
//
// The core includes no feature, and no feature includes another. node/features.cpp lists their definitions, and the
// core calls each hook in the order of that list. A feature finds its own state by type, in shard_state::features and
// node_pools::features.
//
// The Produce and Fetch paths call no shard_feature. A feature that takes part in them registers a narrower interface
// when it is constructed: partition_extension, record_validator, read_sources, fetch_listener, request_observer or
// internal_writer.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "api_entry.hpp"
#include "context/task.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::broker {

class chosen_samples;
class shard_state;
struct activity_report;
class partition;
struct log_description;

// One feature's state on one shard, used on that shard's thread only. It is constructed after the shard's partition
// store, and destroyed before it. The shard's tasks are cancelled by then, but stop() may not have been called.
class shard_feature {
 public:
  shard_feature() = default;
  shard_feature(const shard_feature&) = delete;
  shard_feature& operator=(const shard_feature&) = delete;
  virtual ~shard_feature() = default;

  // ---- lifecycle
  // Starts the node's periodic jobs. Called once, on shard 0 only, before the metadata log is opened.
  virtual void start() {}
  // Called for every metadata change, after the shard's image and its partition store have it. Also before the broker
  // is in service, and after stop().
  virtual void apply(const metadata::delta& /*change*/) {}
  // Called on shard 0: whether `shard` must apply the change now. An idle shard otherwise applies it only if it owns an
  // affected partition.
  virtual bool must_wake(shard_id /*shard*/, const metadata::delta& /*change*/) const { return false; }
  // Cancels all work without waiting for it. The logs are closed next.
  virtual void stop() {}

  // ---- automatic topic creation
  // Removes the missing topics that the feature will create itself. A client's request must not take their names.
  virtual task<> remove_reserved_topics(std::vector<std::string>* /*names*/) { co_return; }

  // ---- monitoring; none of these may send a request
  // Adds this shard's samples. Long work must yield (metrics/walk_stretch.hpp).
  virtual task<> add_metrics(chosen_samples* /*out*/) { co_return; }
  // An activity report has one call of describe_node(), on any shard, and one of describe_shard() on each.
  virtual void describe_node(activity_report& /*out*/) {}
  virtual void describe_shard(activity_report& /*out*/) {}
  // For `jackdaw log explain`, on the shard that owns the partition.
  virtual void describe_log(const partition& /*p*/, log_description& /*out*/) {}
};

// For a feature that keeps its own waiting fetches. Registered in shard_state::fetch_listeners.
class fetch_listener {
 public:
  // A watched partition has new records, and the ID (from shard_state::last_fetch_id) is not that of a waiting Fetch
  // request. It may belong to another listener, or to a fetch that has completed.
  virtual void data_arrived(std::uint64_t fetch_id) = 0;
  // The connection is already removed from the shard.
  virtual void connection_closed(connection_id connection) = 0;
  // After the partition store's. Runs once per batch of events, so it must be cheap when idle.
  virtual void end_of_batch() = 0;

 protected:
  ~fetch_listener() = default;
};

// Must be constant-initialized.
struct feature_definition {
  // Adds the feature to shard.features, unless it is disabled. Called while the shard is constructed.
  void (*attach)(shard_state& shard);
  // Null, or adds the feature's pools to pools.features. Called once, before any shard is constructed.
  void (*add_pools)(const server_info& server, node_pools& pools) = nullptr;
  // Supported even if the feature is disabled. No key may occur twice in a program.
  std::span<const api_entry> apis{};
};

}  // namespace jackdaw::broker
