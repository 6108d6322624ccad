// Whether this node has caught up, so that a rolling restart can proceed to the next node.
#pragma once

#include "jackdaw/broker/node.hpp"
#include "jackdaw/controller/walks.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class sync_check {
 public:
  sync_status status(const shard_state& control_shard);

 private:
  controller::partition_cursor lagging_;
};

}  // namespace jackdaw::broker
