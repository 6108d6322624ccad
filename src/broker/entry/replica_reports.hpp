// Which replicas this shard can't use, and which it can use again, on the way to the active controller
// (AssignReplicasToDirs, KIP-858): all that is new at a time in one request, one request at a time, again and again
// until the cluster's state says the same.
#pragma once

#include <map>

#include "context/partition_key.hpp"
#include "jackdaw/metadata/records.hpp"
#include "jackdaw/protocol/messages/assign_replicas_to_dirs.hpp"
#include "request_rounds.hpp"

namespace jackdaw::broker {

class shard_state;

// Used on one shard's thread only.
class replica_reports {
 public:
  explicit replica_reports(shard_state& shard);

  // `where` as in partition_events.
  void report(const partition_key& key, const uuid& where);
  void end_of_batch() { rounds_.end_of_batch(); }
  // A directory failed. If the controller doesn't hear of all its replicas in time (log.dir.failure.timeout.ms), this
  // broker stops, so that other brokers lead their partitions.
  void limit();

 private:
  bool is_in_image(const metadata::partition_state& state, const uuid& where) const;
  bool gather(protocol::assign_replicas_to_dirs_request& request);
  bool is_any_lost() const;
  task<request_rounds::next_round> ask();

  shard_state& shard_;
  std::map<partition_key, uuid> open_;  // where each replica is; until the cluster's state says the same
  request_rounds rounds_;
};

}  // namespace jackdaw::broker
