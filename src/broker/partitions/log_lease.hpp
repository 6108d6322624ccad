// The right to work on a partition's log across waits. A lease says whether the log is still the one that was leased;
// deletions, moves and closes wait for the leases that are out before they touch the log's directory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "context/waits.hpp"

namespace jackdaw::broker {

struct hosted_partition;

enum class lease_kind : std::uint8_t {
  reading,  // the holder changes no file, so nothing waits for it
  writing,
};

// The writing leases that are out, of one log or of all logs of a shard.
struct writer_count {
  std::size_t count = 0;
  wait_list none_left{};
};

// What the leases of one log share.
struct leased_log {
  hosted_partition* partition = nullptr;  // null once the leases are recalled
  std::shared_ptr<writer_count> shard_writers;
  writer_count writers{};
  wait_list pauses{};
};

// Held and destroyed on the partition's shard. May outlive the partition.
class log_lease {
 public:
  log_lease(hosted_partition& p, lease_kind kind);
  log_lease(log_lease&&) noexcept = default;
  log_lease& operator=(log_lease&&) = delete;
  ~log_lease() { give_back(); }

  // False once the partition is closed, or has another log.
  explicit operator bool() const noexcept { return log_ != nullptr && log_->partition != nullptr; }
  // Only while the lease holds; the reference is good until the next wait.
  hosted_partition& operator*() const;
  hosted_partition* operator->() const { return &**this; }
  // The lease holds, and no records were cut from the log's end since it was taken, nor are any being cut.
  bool is_uncut() const;

  // Ends early when the lease is recalled.
  task<> pause(shard_context& shard, duration time) const;
  void give_back();

 private:
  std::shared_ptr<leased_log> log_;
  std::uint32_t truncations_;
  lease_kind kind_;
};

// Writing leases that a deletion, a move or a close waits for.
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

// A member of hosted_partition.
class log_leases {
 public:
  log_leases() = default;
  log_leases(const log_leases&) = delete;
  log_leases& operator=(const log_leases&) = delete;
  ~log_leases();

  // The leases that are out hold no longer. Called before the partition's log is closed or replaced.
  awaited_leases recall();
  // The leases still hold, but their pauses end.
  void end_pauses();
  // Called before the first lease: the shard's close waits for `shard_writers`.
  void count_in(std::shared_ptr<writer_count> shard_writers) { shard_writers_ = std::move(shard_writers); }

 private:
  friend class log_lease;
  std::shared_ptr<leased_log> log_;  // null until the first lease
  std::shared_ptr<writer_count> shard_writers_;
};

}  // namespace jackdaw::broker
