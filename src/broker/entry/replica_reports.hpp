// Which replicas this shard can't use, and which it can use again, on the way to the active controller
// (AssignReplicasToDirs, KIP-858): all that is new at a time in one request, one request at a time, again and again
// until the cluster's state says the same.
#pragma once

#include <map>

#include "context/partition_key.hpp"
#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/metadata/records.hpp"
#include "jackdaw/protocol/messages/assign_replicas_to_dirs.hpp"

namespace jackdaw::broker {

class shard_state;

// Used on one shard's thread only.
class replica_reports {
 public:
  explicit replica_reports(shard_state& shard) : shard_(shard) {}

  // `where` as in partition_events.
  void report(const partition_key& key, const uuid& where);
  void end_of_batch();
  // A directory failed. If the controller doesn't hear of all its replicas in time (log.dir.failure.timeout.ms), this
  // broker stops, so that other brokers lead their partitions.
  void limit();

 private:
  bool is_heard(const metadata::partition_state& state, const uuid& where) const;
  bool gather(protocol::assign_replicas_to_dirs_request& request);
  void ask();
  void answered(bytes_view frame);
  void ask_again_later();
  void ask_again_after(duration pause);

  shard_state& shard_;
  std::map<partition_key, uuid> open_;  // where each replica is; until the cluster's state says the same
  bool is_asking_ = false;
  bool has_news_ = false;
  timer_queue::handle pause_{};
};

}  // namespace jackdaw::broker
