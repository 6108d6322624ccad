// Sends the markers of decided transactions to the partitions' leaders in WriteTxnMarkers requests, and retries until
// each leader has acknowledged them.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "marker_queue.hpp"

namespace jackdaw::broker {

class shard_state;

// Runs on shard 0's thread. Forgets all markers when this node stops coordinating: the next coordinator resends them.
class transaction_markers {
 public:
  explicit transaction_markers(shard_state& control_shard) : control_shard_(control_shard) {}

  // The active coordinator is told when all partitions have the marker, or are deleted.
  void write(coordinator::marker_order order);
  // Sends the markers that are ready: one request to each leader.
  void end_of_batch();
  // For a checkpoint. During the pause, no marker is sent and no transaction is reported as complete.
  void pause() noexcept { is_paused_ = true; }
  void resume();
  bool is_paused() const noexcept { return is_paused_; }

 private:
  struct call {
    broker_id leader;
    std::vector<marker_queue::marker> markers;  // empty once the call has ended or is abandoned
    std::weak_ptr<marker_queue> queue;
    timer_queue::handle leader_check{};
  };

  void forget_all();
  void send(const metadata::image& image, const std::shared_ptr<call>& c);
  void check_leader_later(const std::shared_ptr<call>& c);
  bool is_replaced(const call& c) const;
  void on_response(call& c, const std::vector<protocol::error_code>& codes);
  void report_completed();
  void schedule_next();

  shard_state& control_shard_;
  raft_term term_;
  std::shared_ptr<marker_queue> queue_;         // of `term_`; null while this node does not coordinate
  std::map<broker_id, std::int64_t> attempts_;  // see marker_fence.hpp
  timer_queue::handle retry_{};
  bool is_paused_ = false;
};

}  // namespace jackdaw::broker
