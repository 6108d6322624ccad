// Appends to one partition that are acknowledged only when its log or high watermark has reached their end. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "partitions/requests/partition_jobs.hpp"

namespace jackdaw::broker {

// An append job with items that wait, shared by the queues of their partitions. It is answered when its last item
// leaves its queue.
struct waiting_append {
  append_job_ptr job;
  std::size_t left = 0;
  timer_queue::handle timer{};  // timeout_ms of acks=all
};

class ack_queue {
 public:
  struct waiter {
    std::shared_ptr<waiting_append> append;
    std::size_t item = 0;  // index into the job's items
    offset end;            // behind the item's last record
  };

  bool is_empty() const noexcept { return waiting_.empty(); }
  std::size_t size() const noexcept { return waiting_.size(); }
  const waiter& front() const noexcept { return waiting_.front(); }

  // As a rule `w` goes behind all others. A duplicate batch waits for the same offset as its original, so it goes
  // before later batches.
  void add(waiter w) {
    JD_ASSERT(w.append && w.item < w.append->job->items.size() && w.append->left > 0, w.item, w.end.value());
    const auto at = std::upper_bound(waiting_.begin(), waiting_.end(), w.end,
                                     [](offset end, const waiter& other) { return end < other.end; });
    waiting_.insert(at, std::move(w));
  }

  // Moves the waiters whose end is at most `end` to the back of `out`, in the order of their offsets, then of arrival.
  void take_up_to(offset end, std::vector<waiter>& out) {
    const auto first = std::find_if(waiting_.begin(), waiting_.end(), [end](const waiter& w) { return w.end > end; });
    out.insert(out.end(), std::make_move_iterator(waiting_.begin()), std::make_move_iterator(first));
    waiting_.erase(waiting_.begin(), first);
    JD_ASSERT(waiting_.empty() || waiting_.front().end > end, end.value());
  }
  void take_all(std::vector<waiter>& out) { take_up_to(offset{INT64_MAX}, out); }
  // Moves the waiters of one job to the back of `out`.
  void take(const waiting_append* append, std::vector<waiter>& out) {
    const auto first = std::stable_partition(waiting_.begin(), waiting_.end(),
                                             [append](const waiter& w) { return w.append.get() != append; });
    out.insert(out.end(), std::make_move_iterator(first), std::make_move_iterator(waiting_.end()));
    waiting_.erase(first, waiting_.end());
  }

 private:
  std::vector<waiter> waiting_;  // sorted by end
};

}  // namespace jackdaw::broker
