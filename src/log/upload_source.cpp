#include <algorithm>

#include "jackdaw/log/compaction.hpp"
#include "jackdaw/log/tiered.hpp"
#include "log_upkeep.hpp"
#include "producer_replay.hpp"

namespace jackdaw::log {

struct upload_source_job::inputs {
  std::string directory;
  std::uint32_t truncations = 0;
  std::uint32_t compactions = 0;
  segment closed;  // a copy
  snapshot_lookup snapshot;
  aborted_lookup aborted;
  upload_source known;

  result<upload_source> read(disk& d) {
    upload_source out = known;
    const auto v = closed.view(d, directory);
    if (!v) return v.error();
    if (auto verified = verify_end(*v); !verified) return verified.error();
    if (out.base > v->base) {
      const auto first = find_batch(*v, out.base, wait_mode::may_wait);
      if (!first) return first.error();
      out.position = (*first)->position;
    }
    out.file = v->log_file;
    out.size_bytes = v->size_bytes - out.position;
    auto producers = snapshot.find(d, out.end);
    if (!producers) return producers.error();
    out.producer_snapshot = std::move(producers->bytes);
    auto overlapping = aborted.run(out.end);
    if (!overlapping) return overlapping.error();
    out.aborted = std::move(*overlapping);
    return out;
  }
};

upload_source_job::upload_source_job(std::unique_ptr<inputs> prepared) noexcept : inputs_(std::move(prepared)) {}
upload_source_job::upload_source_job(upload_source_job&&) noexcept = default;
upload_source_job& upload_source_job::operator=(upload_source_job&&) noexcept = default;
upload_source_job::~upload_source_job() = default;

result<upload_source_job> upload_source_job::prepare(const partition_log& log, offset from, offset high_watermark) {
  if (log_upkeep::is_away(log) || has_unplaced_segment(log))
    return fail(errc::busy, log.directory() + " is being truncated, repaired or compacted");
  const auto* s = log_upkeep::state_of(log);
  const auto unavailable = [&] {
    return fail(errc::out_of_range,
                "offset " + std::to_string(from.value()) + " is not in a closed segment below the last stable offset");
  };
  if (s == nullptr || from < log.local_log_start_offset() || from >= s->last().base()) return unavailable();
  const std::size_t index = s->segment_of(from);
  upload_source known;
  known.base = from;
  known.end = s->segments[index + 1].base();
  if (known.end > log.last_stable_offset(high_watermark)) return unavailable();
  known.log_start = log.log_start_offset();
  known.last_arrival = s->segments[index].last_arrival();
  if (log.config().retention_from_arrival) known.late_arrival = s->arrivals.latest(known.base, known.end);
  leader_epochs epochs = log.epochs();
  epochs.truncate_from_end(known.end);
  known.last_epoch = epochs.latest().value_or(leader_epoch{-1});
  known.epochs = epochs.entries();
  snapshot_lookup snapshot(log, known.end);
  return upload_source_job(
      std::make_unique<inputs>(inputs{log.directory(), log.truncations(), s->compactions, s->segments[index],
                                      std::move(snapshot), log.find_aborted(from), std::move(known)}));
}

offset upload_source_job::end() const noexcept { return inputs_->known.end; }

result<upload_source> upload_source_job::run(disk& d) {
  auto source = inputs_->read(d);
  inputs_->closed.release_files();
  if (!source && source.error().code == errc::not_found) return fail(errc::busy, source.error().detail);
  return source;
}

bool upload_source_job::is_current(const partition_log& log) const noexcept {
  return !log.is_truncating() && log.truncations() == inputs_->truncations &&
         compactions(log) == inputs_->compactions && log.directory() == inputs_->directory;
}

}  // namespace jackdaw::log
