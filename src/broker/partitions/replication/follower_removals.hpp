// Followers of a log from which compaction has removed tombstones or transaction markers (log/removals.hpp).
#pragma once

#include "context/shard_context.hpp"
#include "jackdaw/log/removals.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "partition_progress.hpp"

namespace jackdaw::broker {

class follower_removals {
 public:
  follower_removals(shard_context& shard, partition_progress& progress) : shard_(shard), progress_(progress) {}

  // For a response with records. Returns the outcome that replaces `records`. After `failed`, the follower fetches the
  // same records again.
  replica::fetch_result::outcome check(partition& p, const protocol::fetch_response::partition_data& response);

 private:
  task<> store(partition* p, log::removal_checkpoint next);

  shard_context& shard_;
  partition_progress& progress_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
