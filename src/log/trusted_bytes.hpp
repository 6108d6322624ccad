// The bytes of a log that this process has recently written or verified. Pure.
//
// Trust expires, because the kernel can evict a page and read it back for another program at any time, and does not
// report that. Time is divided into periods, so that no batch needs a timestamp: appended bytes are trusted until the
// end of the next period, and verified bytes until the end of the current one.
//
// Trusted bytes contain no empty batch, so consumers get them without a look at their headers (empty_batches.hpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::log {

class trusted_bytes {
 public:
  static constexpr std::int64_t period_ms = 600'000;
  static constexpr std::size_t ranges_max = 32;

  struct range {
    offset segment;  // its base offset
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
  };

  // Call it before each read and append. A clock that is set back expires everything.
  void expire(timestamp_ms now, offset log_end) noexcept {
    const std::int64_t period = now.value / period_ms;
    if (period == period_) return;
    written_from_ = period == period_ + 1 ? period_start_ : log_end;
    period_start_ = log_end;
    period_ = period;
    verified_.reset();
  }
  // The next append is at this offset, which a truncation may have lowered.
  void note_append(offset at) noexcept {
    written_from_ = std::min(written_from_, at);
    period_start_ = std::min(period_start_, at);
  }
  void forget_appends(offset log_end) noexcept { written_from_ = period_start_ = log_end; }
  // The log has new batches below `end` that may lack records. Only appends from there on stay trusted.
  void restart_at(offset end) noexcept {
    written_from_ = std::max(written_from_, end);
    period_start_ = std::max(period_start_, end);
    verified_.reset();
  }
  bool was_written(offset from) const noexcept { return from >= written_from_; }

  // Merges adjacent ranges, and drops the least recently extended one at the limit.
  void note_verified(range added) {
    if (!verified_) verified_ = std::make_unique<std::vector<range>>();
    std::erase_if(*verified_, [&added](const range& r) {
      if (r.segment != added.segment || r.end < added.begin || r.begin > added.end) return false;
      added = {r.segment, std::min(r.begin, added.begin), std::max(r.end, added.end)};
      return true;
    });
    if (verified_->size() == ranges_max) verified_->erase(verified_->begin());
    verified_->push_back(added);
  }
  bool was_verified(const range& wanted) const noexcept {
    return verified_ && std::ranges::any_of(*verified_, [&wanted](const range& r) {
             return r.segment == wanted.segment && r.begin <= wanted.begin && wanted.end <= r.end;
           });
  }

 private:
  std::int64_t period_ = INT64_MIN;
  offset written_from_{INT64_MAX};
  offset period_start_{INT64_MAX};  // the log end offset when this period began
  // Null unless old data was read. A truncation needn't clear it: the new bytes are more recent.
  std::unique_ptr<std::vector<range>> verified_;
};

}  // namespace jackdaw::log
