// Records of the internal topics in batches: written, and read again.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/broker/reply.hpp"
#include "view_content.hpp"

namespace jackdaw::broker {

struct made_batch {
  std::shared_ptr<buffer> bytes;
  std::size_t count = 0;  // of the changes that are in it, the first ones
};
// A batch of the first changes: at most `records_max`, and no more than fits well. `position` is that of the metadata
// log from which they are made; it lies in a header of the last record, which no reader of Kafka's formats minds.
made_batch make_batch(const std::deque<coordinator::state_change>& changes, std::size_t records_max,
                      raft_index position, timestamp_ms now);

struct read_batches {
  offset next;              // behind the last whole batch; where it began, if there is none
  raft_index position{-1};  // the largest that was found
  result<void> outcome = {};
};
// Tells `view` what a piece of its log holds. `epoch` is the current one. Runs on worker threads.
read_batches read_into(view_content& view, const file_slice& piece, offset from, leader_epoch epoch);

}  // namespace jackdaw::broker
