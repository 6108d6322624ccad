#include "jackdaw/log/producer_rebuild.hpp"

#include "jackdaw/log/compaction.hpp"
#include "log_upkeep.hpp"

namespace jackdaw::log {
namespace {

constexpr std::uint64_t last_step_bytes = 1 << 20;

const replay_gap* gap_of(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s != nullptr ? s->gap.get() : nullptr;
}

}  // namespace

offset first_unreplayed(const partition_log& log) noexcept {
  return gap_of(log) != nullptr ? gap_of(log)->skipped.first : no_offset;
}

bool is_replay_outdated(const partition_log& log) noexcept {
  return gap_of(log) != nullptr && gap_of(log)->is_repaired;
}

producer_rebuild::producer_rebuild(const partition_log& log, timestamp_ms now)
    : directory_(log.directory()), compactions_(compactions(log)), now_(now) {
  const replay_gap* gap = gap_of(log);
  JD_ASSERT(gap != nullptr, directory_);
  // After retention, the table would lack the deleted batches.
  const offset first = log_upkeep::state_of(log)->segments.front().base();
  replay_ = std::make_unique<producer_replay>(producer_replay{
      std::max(gap->from, first), gap->from >= first ? gap->producers : producer_table{}, log.config().foreign});
}

producer_rebuild::~producer_rebuild() = default;

result<bool> producer_rebuild::advance(partition_log& log) {
  auto* s = log_upkeep::state_of(log);
  if (gap_of(log) == nullptr || log_upkeep::is_away(log) || has_unplaced_segment(log) ||
      s->compactions != compactions_ || replay_->next < s->segments.front().base())
    return fail(errc::busy, directory_ + " has changed during the replay");
  std::size_t index = s->segment_of(replay_->next);
  if (index + 1 < s->segments.size() && replay_->next >= s->segments[index].end()) ++index;
  const segment& next = s->segments[index];
  const std::uint64_t replayed = segment_ && segment_->base() == next.base() ? segment_->size_bytes() : 0;
  log_start_ = log.local_log_start_offset();
  segment_ = std::make_unique<segment>(next);
  replay_->producers.segment_begins(s->last().base());
  if (index + 1 < s->segments.size() || next.size_bytes() - replayed > last_step_bytes) return false;

  if (auto done = run(log_upkeep::disk_of(log)); !done) return done.error();
  replay_->producers.synced_to(log.recovery_point());
  ++s->compactions;  // running lookups may read an index while it is corrected
  if (auto done = log_upkeep::adopt(log, std::move(*replay_), log.log_end_offset()); !done) return done.error();
  return true;
}

result<void> producer_rebuild::run(disk& d) {
  const auto v = segment_->view(d, directory_);
  if (!v) return v.error().code == errc::not_found ? fail(errc::busy, v.error().detail) : v.error();
  return replay_->apply(*v, log_start_, now_);
}

}  // namespace jackdaw::log
