// What this shard's leaders want their in-sync replicas to be, on its way to the active controller (AlterPartition,
// KIP-497): all that is wanted at a time in one request, one request at a time.
//
//   wanted --asked--> decided: the newer state that the cluster's image will have ends it
//     ^  ^              | refused: the leader may want something after a pause
//     |  '-- no answer, or no active controller: it may be decided or not
//     '-- pause, unless the image has a newer state by then
#pragma once

#include <map>
#include <memory>

#include "context/partition_key.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/protocol/messages/alter_partition.hpp"
#include "jackdaw/replica/partition_leader.hpp"
#include "request_rounds.hpp"

namespace jackdaw::broker {

class shard_state;

// A leader's request, here or from another node, and what the controller replied.
struct isr_decision {
  protocol::alter_partition_request asked;
  protocol::alter_partition_response reply;
};

// Asks the controller if it is on this node. `done` runs on `broker::shard`'s thread, when all shards here know the
// decision. Without a decision the reply is an error.
void decide_isr(shard_state& shard, std::shared_ptr<isr_decision> d, unique_function<void()> done);

// Used on one shard's thread only.
class isr_changes {
 public:
  explicit isr_changes(shard_state& shard);

  void propose(const partition_key& key, leader_epoch epoch, const replica::isr_proposal& isr);
  void end_of_batch() { rounds_.end_of_batch(); }

 private:
  struct proposal {
    leader_epoch epoch;
    replica::isr_proposal isr;
    bool is_allocation = false;
    bool is_asked = false;  // by the last request
  };

  bool is_open(const partition_key& key, const proposal& p) const;
  bool gather(protocol::alter_partition_request& request);
  task<request_rounds::next_round> ask();
  request_rounds::next_round on_response(const protocol::alter_partition_response& response);

  shard_state& shard_;
  std::map<partition_key, proposal> open_;  // wanted, and not known to be decided or refused
  request_rounds rounds_;
};

}  // namespace jackdaw::broker
