// Permission to run one operation on a partition's log across waits. While the lease is held, the operations that
// conflict with it do not start (replica/lifecycle.hpp). The partition recalls its leases when its log is closed or
// replaced, so a holder must check the lease after every wait.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "context/waits.hpp"
#include "jackdaw/replica/lifecycle.hpp"

namespace jackdaw::broker {

class partition;
using replica::operation;

// The leases that write files, of one log or of all logs of a shard.
struct writer_count {
  std::size_t count = 0;
  wait_list none_left{};
};

// What the leases of one log share.
struct leased_log {
  partition* owner = nullptr;  // null once the leases are recalled
  std::shared_ptr<writer_count> shard_writers;
  writer_count writers{};
  wait_list pauses{};
  replica::running_operations running{};
};

// Held and destroyed on the partition's shard. May outlive the partition.
class log_lease {
 public:
  log_lease() = default;
  // The caller has checked partition::may_start(), unless it only reads. partition::reserve() waits instead.
  log_lease(partition& p, operation purpose);
  log_lease(log_lease&&) noexcept = default;
  log_lease& operator=(log_lease&&) = delete;
  ~log_lease() { give_back(); }

  // False once the lease is recalled or given back.
  explicit operator bool() const noexcept { return log_ != nullptr && log_->owner != nullptr; }
  // Only while the lease holds; the reference is good until the next wait.
  partition& operator*() const;
  partition* operator->() const { return &**this; }
  // The lease holds, and the log has not been truncated since it was taken.
  bool is_uncut() const;
  // The lease holds, and no operation has started that would have kept this one from starting.
  bool is_undisturbed() const;
  // Ends early when the lease is recalled.
  task<> pause(shard_context& shard, duration time) const;
  // The operations that wait for this one start in a later turn.
  void give_back();
  // The operation counts as running until the log is closed. Only for one that writes no files.
  void keep_forever();

 private:
  std::shared_ptr<leased_log> log_;
  std::uint32_t truncations_ = 0;
  operation purpose_ = operation::read;
};

// The leases that a deletion, a move or a shutdown waits for before it touches a log's directory.
class awaited_leases {
 public:
  awaited_leases() = default;
  explicit awaited_leases(std::shared_ptr<writer_count> writers) : writers_(std::move(writers)) {}

  // Whether a worker may still change files.
  bool are_out() const noexcept { return writers_ != nullptr && writers_->count != 0; }
  // Waits until none of the leases is out, and a turn longer: a log that wasn't recalled may be leased again by then.
  task<> returned(shard_context& shard) const;

 private:
  std::shared_ptr<writer_count> writers_;
};

}  // namespace jackdaw::broker
