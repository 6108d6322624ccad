// How much of a partition's log counts as stored (docs/development/durability.md). Pure.
#pragma once

#include <algorithm>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::broker {

struct sync_progress {
  // The records below it count for the high watermark: they are on disk, or were appended with write caching.
  offset stored_end{0};
  offset cached_end{0};    // of the last append with write caching
  offset must_sync_to{0};  // for flush.messages or flush.ms; 0 if they require nothing
  log::flush_state unflushed{};

  bool awaits_sync() const noexcept { return must_sync_to != offset{0}; }
  // The log is on disk up to `end`, or has only grown.
  void note_durable(const log::partition_log& log, offset end = no_offset) noexcept {
    const bool is_cached = log.config().write_caching && !awaits_sync();
    stored_end = is_cached ? log.log_end_offset() : std::max(stored_end, end);
    if (is_cached) cached_end = stored_end;
  }
};

}  // namespace jackdaw::broker
