#include "jackdaw/log/pinned_segment.hpp"

#include <algorithm>

#include "log_upkeep.hpp"

namespace jackdaw::log {

result<pinned_segment> pinned_segment::open(const partition_log& log, disk& d, offset from, offset limit) {
  const auto* s = log_upkeep::state_of(log);
  limit = std::min(limit, log.log_end_offset());
  if (s == nullptr || log_upkeep::is_away(log) || from < log.local_log_start_offset() || from >= limit)
    return fail(errc::busy, "offset " + std::to_string(from.value()) + " is not readable in " + log.directory());
  const std::size_t index = s->segment_of(from);
  segment copy = s->segments[index];  // so that the log's own segment keeps no files open
  auto view = copy.view(d, log.directory());
  if (!view) return view.error().code == errc::not_found ? fail(errc::busy, view.error().detail) : view.error();
  view->time_index_file.reset();
  view->time_index_count = 0;

  pinned_segment out;
  out.view_ = view->owned();
  out.known_.base = from;
  out.known_.end = index + 1 < s->segments.size() ? std::min(limit, s->segments[index + 1].base()) : limit;
  out.known_.file = view->log_file;
  out.known_.log_start = log.log_start_offset();
  out.known_.last_arrival = copy.last_arrival();
  if (log.config().retention_from_arrival) out.known_.late_arrival = s->arrivals.latest(from, out.known_.end);
  out.known_.last_epoch = log.epochs().epoch_at(out.known_.end - 1).value_or(leader_epoch{-1});
  auto epochs = log.epochs();
  epochs.truncate_from_end(out.known_.end);
  out.known_.epochs = epochs.entries();
  return out;
}

std::uint64_t pinned_segment::estimated_bytes() const noexcept {
  const auto wanted = static_cast<double>(known_.end - known_.base);
  const auto all = std::max(wanted, static_cast<double>(view_->end - view_->base));
  return static_cast<std::uint64_t>(static_cast<double>(view_->size_bytes) * wanted / all);
}

result<upload_source> pinned_segment::locate() const {
  const auto position_of = [this](offset at) -> result<std::uint64_t> {
    if (at <= view_->base) return std::uint64_t{0};
    if (at >= view_->end) return view_->size_bytes;
    const auto batch = find_batch(*view_, at, wait_mode::may_wait);
    if (!batch) return batch.error();
    return (*batch)->position;
  };
  if (auto verified = verify_gap(*view_); !verified) return verified.error();
  const auto first = position_of(known_.base);
  if (!first) return first.error();
  const auto last = position_of(known_.end);
  if (!last) return last.error();
  if (*last < *first) return fail(errc::corrupt, "the offset index does not match the segment");
  upload_source out = known_;
  out.position = *first;
  out.size_bytes = *last - *first;
  return out;
}

}  // namespace jackdaw::log
