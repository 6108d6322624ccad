// How a feature takes part in the life of a shard's partitions. The core calls each attached extension in a fixed
// order, on the shard's thread, and knows nothing else about it.
//
// An extension decides by the topic's metadata, not by this node's configuration: a tiered log keeps its limits on a
// broker without an object store, and a promoted mirror keeps its rules after its link is deleted. It keeps state for a
// partition in partition::attachment(), so a plain partition has none.
#pragma once

#include <optional>
#include <string_view>

#include "context/partition_key.hpp"
#include "context/task.hpp"
#include "jackdaw/replica/lifecycle.hpp"

namespace jackdaw::broker {

class partition;
struct append_item;

// What a log must keep. An extension only tightens these.
struct deletion_limits {
  bool keeps_segments = false;        // retention and compaction skip the log
  bool keeps_last_epoch = false;      // even if it has no records
  offset retention_below{INT64_MAX};  // retention keeps the segments that end above this offset
  offset removals_below{INT64_MAX};   // compaction keeps the tombstones and transaction markers from this offset on
};

class partition_extension {
 public:
  // Returns why the replica cannot take the role yet, as the message for the requests that this fails. The partition
  // then has the role `preparing`. The core asks about `following` whenever the partition's metadata changes, even on
  // the leader, and about `leading` before each leader epoch.
  virtual std::optional<std::string_view> obstacle_to(replica::role /*role*/, partition& /*p*/) { return std::nullopt; }
  // One attempt to remove that obstacle. The core then asks again, and retries with a backoff. The partition can be
  // closed or change its role during any wait. A wait for the network must hold no lease that writes files.
  virtual task<> prepare(partition_key /*key*/, leader_epoch /*epoch*/) { co_return; }
  // Corrects the high watermark with which a role starts.
  virtual offset initial_high_watermark(replica::role /*role*/, const partition& /*p*/, offset known) const {
    return known;
  }
  virtual void on_leading(partition& /*p*/) {}

  // False if the leader must not append the item. Its error is then set, unless the sender is to see a success.
  virtual bool admits(partition& /*p*/, append_item& /*item*/) { return true; }

  // Called when the log is opened or replaced, and when the high watermark allows a new log start offset. True if the
  // extension controls that offset, so that a follower must not take it from its leader.
  virtual bool update_log_start(partition& /*p*/) { return false; }
  // Called before each periodic round of retention.
  virtual void before_retention() {}
  virtual void limit(const partition& /*p*/, deletion_limits& /*limits*/) const {}

 protected:
  ~partition_extension() = default;
};

}  // namespace jackdaw::broker
