#include "jackdaw/log/end_gap.hpp"

#include <algorithm>
#include <map>

#include "log_upkeep.hpp"
#include "marker.hpp"

namespace jackdaw::log {
namespace {

// Goes from the high watermark backwards, so that a transaction's marker comes before its records.
class gap_search {
 public:
  explicit gap_search(offset high_watermark) : gap_{high_watermark, high_watermark} {}

  bool is_over() const noexcept { return has_record_ || batches_ >= batches_max; }
  const end_gap& gap() const noexcept { return gap_; }

  result<void> search(const segment_view& s) {
    for (std::uint64_t until = s.size_bytes; until > 0 && !is_over();) {
      const auto start = boundary_at_or_before(s, until - std::min(until, step_bytes), wait_mode::may_wait);
      if (!start) return start.error();
      if (auto searched = search_between(s, **start, until); !searched) return searched;
      until = **start;
    }
    if (!is_over()) gap_.from = std::min(gap_.from, s.base);
    return {};
  }

 private:
  static constexpr std::uint64_t step_bytes = 1024;
  static constexpr std::size_t batches_max = 100'000;

  result<void> search_between(const segment_view& s, std::uint64_t start, std::uint64_t until) {
    std::vector<std::uint64_t> positions;
    for (header_scanner headers(*s.log_file, start, until, wait_mode::may_wait);;) {
      const auto step = headers.next();
      if (!step) return step.error();
      if (*step == scan_step::end) break;
      if (*step != scan_step::found) return fail(errc::corrupt, "a segment is corrupt");
      if (headers.header().last_offset() < gap_.to) positions.push_back(headers.position());
    }
    for (auto at = positions.rbegin(); at != positions.rend() && !is_over(); ++at, ++batches_) {
      if (auto taken = take_batch(*s.log_file, *at, until); !taken) return taken;
    }
    return {};
  }

  result<void> take_batch(file& f, std::uint64_t position, std::uint64_t until) {
    header_scanner headers(f, position, until, wait_mode::may_wait);
    const auto step = headers.next();
    if (!step) return step.error();
    if (*step != scan_step::found) return fail(errc::corrupt, "a segment changed unexpectedly");
    const auto& header = headers.header();
    gap_.from = header.base_offset();
    if (header.record_count() == 0) return {};
    if (header.is_control()) return take_marker(f, headers);
    if (header.is_transactional() && is_aborted_[header.producer_id()]) return {};
    has_record_ = true;
    gap_.from = header.next_offset();
    gap_.last_record_at = header.max_timestamp();
    return header.record_count() > header.last_offset_delta() ? result<void>{} : take_compacted(f, headers);
  }

  result<void> take_marker(file& f, const header_scanner& headers) {
    const auto batch = whole_batch(f, headers, buffer_);
    if (!batch) return batch.error();
    const auto marker = parse_marker(*batch, reader_);
    if (!marker) return marker.error();
    if (*marker) is_aborted_[(*marker)->id] = !(*marker)->commit;
    return {};
  }

  // A compacted batch keeps its last offset, also when the record there is gone.
  result<void> take_compacted(file& f, const header_scanner& headers) {
    const auto batch = whole_batch(f, headers, buffer_);
    if (!batch) return batch.error();
    if (auto opened = reader_.open(*batch); !opened) return opened.error();
    for (protocol::record_view record;;) {
      const auto more = reader_.skim(record);
      if (!more) return more.error();
      if (!*more) return {};
      gap_.from = record.offset + 1;
    }
  }

  end_gap gap_;
  bool has_record_ = false;
  std::size_t batches_ = 0;
  std::map<producer_id, bool> is_aborted_;  // by each producer's marker that was read last
  protocol::record_reader reader_;
  std::vector<std::byte> buffer_;
};

}  // namespace

end_gap_lookup::end_gap_lookup(const partition_log& log, offset high_watermark)
    : directory_(log.directory()), high_watermark_(high_watermark) {
  constexpr std::size_t segments_max = 8;
  const auto* state = log_upkeep::state_of(log);
  if (state == nullptr || log_upkeep::is_away(log)) return;
  for (auto s = state->segments.rbegin(); s != state->segments.rend() && segments_.size() < segments_max; ++s) {
    if (s->base() < high_watermark && s->size_bytes() != 0) segments_.push_back(*s);
  }
}

end_gap_lookup::end_gap_lookup(end_gap_lookup&&) noexcept = default;
end_gap_lookup& end_gap_lookup::operator=(end_gap_lookup&&) noexcept = default;
end_gap_lookup::~end_gap_lookup() = default;

result<end_gap> end_gap_lookup::run(disk& d) {
  gap_search backwards(high_watermark_);
  for (segment& s : std::exchange(segments_, {})) {
    const auto seen = s.view(d, directory_);
    if (!seen) return seen.error();
    if (auto searched = backwards.search(*seen); !searched) return searched.error();
    if (backwards.is_over()) break;
  }
  return backwards.gap();
}

}  // namespace jackdaw::log
