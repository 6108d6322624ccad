// What the shards want written to one log directory's journal. One worker at a time writes all of it, and starts the
// next round itself, so that a stalled shard delays no other. Thread-safe.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/log/journal.hpp"
#include "partition_key.hpp"
#include "round_delay.hpp"

namespace jackdaw::broker {

// Makes a shard look at its submissions and its pins. Any thread may call it.
using journal_waker = std::shared_ptr<unique_function<void()>>;

// One shard's ranges of one turn. The shard must not touch it until it is done.
struct journal_submission {
  journal_waker wake;
  std::vector<partition_key> keys;
  std::vector<log::journal_range> ranges;  // as many
  result<void> outcome{};
  std::atomic<bool> is_done = false;
};

class journal_queue {
 public:
  // As journal_host::wait_until.
  using wait_function = std::function<time_point(time_point)>;
  journal_queue(std::unique_ptr<log::journal> journal, wait_function wait_until)
      : journal_(std::move(journal)), wait_until_(std::move(wait_until)) {}

  log::journal& journal() noexcept { return *journal_; }
  // The shard is woken whenever the journal starts another file, which can make checkpoints due.
  void subscribe(journal_waker wake) { shared_.lock()->subscribers.push_back(std::move(wake)); }

  // True if the caller must run write_rounds() on a worker.
  bool submit(std::shared_ptr<journal_submission> submission, time_point now);
  // Until nothing is left. The caller's shard is not woken for the last round, since the end of the job does that.
  void write_rounds(const journal_waker& caller);

  // True if the caller must run grow() on a worker. After a failure, that is false for a while.
  bool begin_growth(time_point now);
  result<void> grow();

  std::atomic<std::size_t> pinning_logs = 0;  // of all shards

 private:
  using submissions = std::vector<std::shared_ptr<journal_submission>>;
  struct shared_state {
    submissions waiting;
    time_point first_arrival{};  // of those
    time_point last_arrival{};
    bool is_writing = false;
    bool is_growing = false;
    time_point grows_again_at = time_point::min();
    std::vector<journal_waker> subscribers;
  };

  submissions next_round();
  std::vector<journal_waker> write(const submissions& round);

  const std::unique_ptr<log::journal> journal_;
  const wait_function wait_until_;
  guarded<shared_state> shared_;
  // Of the worker that writes.
  round_delay delay_;
  std::uint64_t position_ = 0;
};

}  // namespace jackdaw::broker
