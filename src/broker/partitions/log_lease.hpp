// The right to work on a partition's log across waits. A lease says whether the log is still the one that was leased;
// deletions, moves and closes wait for the leases that are out before they touch the log's directory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "context/waits.hpp"

namespace jackdaw::broker {

struct hosted_partition;

enum class lease_kind : std::uint8_t {
  reading,  // the holder changes no file, so nothing waits for it
  writing,
};

// What the leases of one log share.
struct leased_log {
  hosted_partition* partition = nullptr;  // null once the leases are recalled
  std::size_t writers = 0;
  wait_list recalled{};
  wait_list returned{};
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

// The leases of a log that was closed or replaced.
class recalled_leases {
 public:
  explicit recalled_leases(std::shared_ptr<leased_log> log) : log_(std::move(log)) {}
  // Whether a worker may still change files of the log.
  bool are_out() const noexcept { return log_ != nullptr && log_->writers != 0; }

 private:
  friend task<> all_returned(shard_context& shard, std::vector<recalled_leases> all);
  std::shared_ptr<leased_log> log_;
};

// Waits until none of the leases is out.
task<> all_returned(shard_context& shard, std::vector<recalled_leases> all);

// A member of hosted_partition.
class log_leases {
 public:
  log_leases() = default;
  log_leases(const log_leases&) = delete;
  log_leases& operator=(const log_leases&) = delete;
  ~log_leases();

  // The leases that are out hold no longer. Called before the partition's log is closed or replaced.
  recalled_leases recall();

 private:
  friend class log_lease;
  std::shared_ptr<leased_log> log_;  // null until the first lease
};

}  // namespace jackdaw::broker
