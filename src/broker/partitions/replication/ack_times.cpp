#include "ack_times.hpp"

#include <algorithm>
#include <chrono>

namespace jackdaw::broker {
namespace {

constexpr duration ack_summary_interval = std::chrono::milliseconds(100);
// A summary that is this late shows that the shard was stalled, and has yet to read the fetches of that time.
constexpr duration ack_summary_delay_max = std::chrono::milliseconds(200);

}  // namespace

const std::shared_ptr<replica_acks>& ack_times::acks_of(broker_id replica) {
  auto& acks = replicas_[replica];
  if (!acks) acks = std::make_shared<replica_acks>(replica_acks{{replica}});
  return acks;
}

void ack_times::measure(ack_timers& timers, broker_id replica, bool is_measured) {
  const auto found = std::ranges::find(timers, replica, &ack_timer::replica);
  if (is_measured == (found != timers.end())) return;
  if (is_measured) {
    timers.emplace_back(acks_of(replica));
  } else {
    timers.erase(found);
  }
}

void ack_times::appended(ack_timers& timers, offset log_end, bool is_held) {
  if (timers.empty()) return;
  measure(timers, shard_.node_id(), !is_held);
  for (auto& replica : timers) {
    replica.last_append_ = shard_.now.steady;
    if (!replica.is_running()) replica.start(log_end, shard_.now.steady);
  }
  summarize_later();
}

void ack_times::acknowledged(ack_timers& timers, broker_id replica, offset end, offset log_end) {
  const auto found = std::ranges::find(timers, replica, &ack_timer::replica);
  if (found == timers.end() || std::exchange(found->acknowledged_, end) >= end || !found->is_running()) return;
  auto& acks = *found->acks_;
  acks.progress_at = shard_.now.steady;
  if (end < found->end_) return;
  const auto delay = shard_.now.steady - found->started_;
  if (found->started_ >= resumed_at()) {
    acks.summary.fastest = std::min(acks.summary.fastest.value_or(delay), delay);
    acks.summary.slowest = std::max(acks.summary.slowest, delay);
  }
  found->stop();
  if (end < log_end) found->start(log_end, shard_.now.steady);
}

void ack_times::note_busy(broker_id follower) {
  if (shard_.image->find_broker(follower) == nullptr) return;
  acks_of(follower)->summary.is_busy = true;
  summarize_later();
}

// The time before this shard's last stall says nothing about the replicas.
time_point ack_times::resumed_at() {
  if (shard_.now.steady - ack_summary_delay_max > due_) resumed_at_ = due_ = shard_.now.steady;
  return resumed_at_;
}

void ack_times::summarize_later() {
  if (next_summary_.is_set()) return;
  due_ = shard_.now.steady + ack_summary_interval;
  next_summary_.set(due_, [this] { summarize(); });
}

void ack_times::summarize() {
  std::vector<replica::ack_summary> summaries;
  bool is_waiting = false;
  for (const auto& [id, acks] : replicas_) {
    const bool is_awaited = acks->awaited != 0;
    is_waiting = is_waiting || is_awaited;
    if (is_awaited) acks->summary.silence = shard_.now.steady - std::max(acks->progress_at, resumed_at());
    if (is_awaited || acks->summary.fastest || acks->summary.is_busy)
      summaries.push_back(std::exchange(acks->summary, {id}));
  }
  if (is_waiting) summarize_later();
  if (!summaries.empty()) events_.acks_summarized(std::move(summaries));
}

}  // namespace jackdaw::broker
