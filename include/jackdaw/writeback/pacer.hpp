// The writeback policy of one disk. It does no I/O: its shell starts the ranges that it returns, and waits for them in
// the same order. It promises no durability.
#pragma once

#include <array>
#include <optional>

#include "jackdaw/writeback/device.hpp"
#include "jackdaw/writeback/dirty_files.hpp"
#include "jackdaw/writeback/throttle.hpp"
#include "jackdaw/writeback/volume_quota.hpp"
#include "jackdaw/writeback/write_window.hpp"

namespace jackdaw::writeback {

class pacer {
 public:
  explicit pacer(write_sizes sizes) : sizes_(sizes), files_(sizes), window_(sizes), quota_(sizes) {}

  // The node has `disks` in all, and the others have `other_bytes` unwritten.
  void set_limits(dirty_limits limits, std::uint64_t other_bytes = 0, std::size_t disks = 1);
  dirty_files& files() noexcept { return files_; }

  // The range to start now. Nothing: wait for the oldest one, or for next_start() if none is in flight.
  std::optional<file_range> start_next(time_point now);
  time_point next_start() const noexcept { return quota_.next_start(); }
  void oldest_completed(time_point now);
  std::uint64_t unwritten_bytes() const noexcept { return files_.total_bytes() + window_.bytes_in_flight(); }
  bool has_work() const noexcept { return due_bytes() != 0; }
  // Whether an fsync of the file's bytes below `position` would fill the disk's queue.
  bool must_sync_wait(const dirty_file& f, std::uint64_t position) const noexcept;
  // The fsync takes over those bytes. Returns their number, for end_sync().
  std::uint64_t begin_sync(dirty_file& f, std::uint64_t position);
  void end_sync(std::uint64_t bytes) noexcept { syncing_bytes_ -= bytes; }

  // As in device.
  duration charge(writer kind, std::uint64_t bytes);
  bool must_copies_wait() const noexcept;
  bool throttles_any() const noexcept;
  // Without the durations of calls.
  device_status status() const noexcept;

 private:
  std::uint64_t due_bytes() const noexcept { return files_.due_bytes() + window_.bytes_in_flight(); }
  std::uint64_t backlog_of(writer kind) const noexcept {
    return kind == writer::copy ? due_bytes() : unwritten_bytes();
  }
  throttle& throttle_of(writer kind) noexcept { return throttles_[static_cast<std::size_t>(kind)]; }
  const throttle& throttle_of(writer kind) const noexcept { return throttles_[static_cast<std::size_t>(kind)]; }

  write_sizes sizes_;
  dirty_files files_;
  write_window window_;
  volume_quota quota_;
  double far_behind_bytes_ = 1;
  std::uint64_t syncing_bytes_ = 0;
  std::array<throttle, 3> throttles_;
  device_status totals_;
};

}  // namespace jackdaw::writeback
