#include "jackdaw/writeback/pacer.hpp"

#include <algorithm>

namespace jackdaw::writeback {

void pacer::set_limits(dirty_limits limits, std::uint64_t other_bytes, std::size_t disks) {
  // Operators who lower only the background threshold still expect the page cache to absorb bursts.
  const auto node_end = std::max(limits.background_bytes / 10 * 9, limits.ceiling_bytes / 10 * 6);
  const auto own_end = std::max(node_end - std::min(node_end, other_bytes), node_end / disks);
  const auto own_ceiling = limits.ceiling_bytes - std::min(limits.ceiling_bytes, other_bytes);
  // With smaller zones, one batch would cross them.
  const auto producers_end = std::max(own_end, 32 * sizes_.chunk_bytes());
  const auto followers_end = std::max(own_ceiling / 20 * 19, producers_end / 2 * 3);
  // A copy gains nothing from the page cache, so it only needs to keep the disk busy.
  const auto copies_begin = std::min(producers_end / 8, 256 * sizes_.chunk_bytes());
  throttle_of(writer::copy).set_zone(copies_begin, 2 * copies_begin);
  throttle_of(writer::producer).set_zone(producers_end / 4 * 3, producers_end);
  // A follower that is throttled falls behind, so it first gets as much of the page cache as the kernel would give it.
  throttle_of(writer::follower).set_zone(followers_end / 8 * 7, followers_end);
  far_behind_bytes_ = static_cast<double>(4 * copies_begin);
  // More would allow larger writes, but the kernel writes these bytes in bursts when they expire.
  files_.set_small_files_limit(std::min(producers_end / 8, 512 * sizes_.chunk_bytes()));
}

std::optional<file_range> pacer::start_next(time_point now) {
  const auto length = now >= next_start() ? window_.next_length() : 0;
  const auto range = length != 0 ? files_.take(length) : std::nullopt;
  if (!range) return range;
  window_.started(range->length, now);
  quota_.started(range->length, static_cast<double>(due_bytes()) / far_behind_bytes_, now);
  return range;
}

void pacer::oldest_completed(time_point now) {
  const auto [bytes, stall] = window_.completed(files_.due_bytes(), now);
  quota_.completed(bytes, stall, now);
  totals_.written_bytes += bytes;
  for (auto& one : throttles_) one.repay(bytes / 4);
  // While producers take all that they can get, a replica needs more than that to catch up and rejoin the ISR.
  if (throttle_of(writer::producer).is_in_zone(unwritten_bytes())) throttle_of(writer::copy).repay(bytes / 5 * 2);
}

// Many logs roll together, so the limit applies to the sum. An fsync of a few pages, as for a commit, never waits.
bool pacer::must_sync_wait(const dirty_file& f, std::uint64_t position) const noexcept {
  const auto bytes = f.unwritten_below(position);
  return bytes > 2 * sizes_.unit_bytes && syncing_bytes_ + bytes > std::max(window_.size(), 4 * sizes_.chunk_bytes());
}

std::uint64_t pacer::begin_sync(dirty_file& f, std::uint64_t position) {
  const auto bytes = f.unwritten_below(position);
  files_.synced(f, position);
  syncing_bytes_ += bytes;
  return bytes;
}

duration pacer::charge(writer kind, std::uint64_t bytes) {
  // Followers must not fall behind for producers that are too many to be held back.
  if (kind == writer::follower && throttle_of(writer::producer).pressure(unwritten_bytes()) >= 1) return {};
  // A longer delay would leave the disk idle.
  const std::chrono::duration<double> half_of_backlog(static_cast<double>(due_bytes()) / window_.bytes_per_second() /
                                                      2);
  const auto longest =
      half_of_backlog < device::delay_max ? std::chrono::duration_cast<duration>(half_of_backlog) : device::delay_max;
  const auto delay = std::min(throttle_of(kind).charge(bytes, backlog_of(kind)), longest);
  if (kind == writer::producer) totals_.producer_throttle += delay;
  if (kind == writer::follower) totals_.follower_throttle += delay;
  return delay;
}

bool pacer::must_copies_wait() const noexcept { return throttle_of(writer::copy).pressure(due_bytes()) >= 1; }

bool pacer::throttles_any() const noexcept {
  return due_bytes() > throttle_of(writer::copy).zone_begin() ||
         unwritten_bytes() > throttle_of(writer::producer).zone_begin();
}

device_status pacer::status() const noexcept {
  auto status = totals_;
  status.unwritten_bytes = unwritten_bytes();
  status.throttle_bytes = throttle_of(writer::producer).zone_begin();
  return status;
}

}  // namespace jackdaw::writeback
