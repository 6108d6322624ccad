// The timestamps of a segment's records, which are read from its files when they are needed.
#include "jackdaw/base/assert.hpp"
#include "segment.hpp"

namespace jackdaw::log {

result<void> segment::scan_max_timestamp(disk& d, const std::string& directory) {
  auto opened = log_file(d, directory);
  if (!opened) return opened.error();
  header_scanner headers(**opened, 0, size_bytes_, wait_mode::may_wait);
  while (true) {
    auto step = headers.next();
    if (!step) return step.error();
    if (*step != scan_step::found) return {};
    if (headers.header().max_timestamp() <= max_timestamp_) continue;
    max_timestamp_ = headers.header().max_timestamp();
    max_timestamp_offset_ = headers.header().last_offset();
  }
}

result<std::optional<std::pair<timestamp_ms, offset>>> segment::max_timestamp(disk& d, const std::string& directory) {
  if (!times_known_) {
    auto seen = view(d, directory);
    if (!seen) return seen.error();
    auto last = last_time_entry(*seen);
    if (!last) return last.error();
    if (*last) {
      max_timestamp_ = {(*last)->timestamp};
      max_timestamp_offset_ = base_ + (*last)->relative_offset;
    } else if (auto scanned = scan_max_timestamp(d, directory); !scanned) {
      return scanned.error();
    }
    const auto verified = verify_gap(*seen);
    if (!verified && verified.error().code != errc::corrupt) return verified.error();
    expects_no_gap_ = !verified;
    times_known_ = true;
  }
  if (max_timestamp_offset_ == no_offset) return std::optional<std::pair<timestamp_ms, offset>>{};
  return std::optional{std::pair{max_timestamp_, max_timestamp_offset_}};
}

result<std::optional<timestamp_ms>> segment::read_first_timestamp(disk& d, const std::string& directory) {
  if (first_timestamp_ || size_bytes_ == 0) return first_timestamp_;
  auto opened = log_file(d, directory);
  if (!opened) return opened.error();
  header_scanner headers(**opened, 0, size_bytes_, wait_mode::may_wait);
  auto step = headers.next();
  if (!step) return step.error();
  if (*step == scan_step::found) first_timestamp_ = headers.header().max_timestamp();
  return first_timestamp_;
}

void segment::take_times(const segment& copy) noexcept {
  JD_ASSERT(copy.base_ == base_ && copy.times_known_, base_.value(), copy.base_.value());
  if (!first_timestamp_) first_timestamp_ = copy.first_timestamp_;
  if (times_known_) return;
  expects_no_gap_ = expects_no_gap_ && copy.expects_no_gap_;
  max_timestamp_ = copy.max_timestamp_;
  max_timestamp_offset_ = copy.max_timestamp_offset_;
  times_known_ = true;
}

}  // namespace jackdaw::log
