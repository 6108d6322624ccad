// A leading partition's part of ack_times.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/replica/slow_followers.hpp"

namespace jackdaw::broker {

// One broker's acknowledgements on this shard.
struct replica_acks {
  replica::ack_summary summary;
  std::size_t awaited = 0;   // partitions
  time_point progress_at{};  // or when `awaited` became positive
};

// One replica of one partition.
class ack_timer {
 public:
  explicit ack_timer(std::shared_ptr<replica_acks> acks) noexcept : acks_(std::move(acks)) {}
  ack_timer(ack_timer&& other) noexcept { *this = std::move(other); }
  ack_timer& operator=(ack_timer&& other) noexcept {
    std::swap(acks_, other.acks_);
    std::swap(end_, other.end_);
    std::swap(acknowledged_, other.acknowledged_);
    std::swap(started_, other.started_);
    std::swap(last_append_, other.last_append_);
    return *this;
  }
  ~ack_timer() { stop(); }

  broker_id replica() const noexcept { return acks_->summary.replica; }

 private:
  friend class ack_times;

  bool is_running() const noexcept { return end_ != no_offset; }
  void start(offset end, time_point now) noexcept {
    end_ = end;
    started_ = last_append_;
    if (acks_->awaited++ == 0) acks_->progress_at = now;
  }
  void stop() noexcept {
    if (std::exchange(end_, no_offset) != no_offset) --acks_->awaited;
  }

  std::shared_ptr<replica_acks> acks_;
  offset end_ = no_offset;  // of the append that is being timed
  offset acknowledged_ = no_offset;
  time_point started_{};
  time_point last_append_{};  // the next one to be timed
};

// Of the replicas of one partition that are measured.
using ack_timers = std::vector<ack_timer>;

}  // namespace jackdaw::broker
