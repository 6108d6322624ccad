#include "jackdaw/log/journaled_log.hpp"

#include <algorithm>

#include "jackdaw/log/journal_format.hpp"
#include "log_upkeep.hpp"
#include "recovery.hpp"

namespace jackdaw::log {
namespace {

bool may_use_journal(const log_upkeep::state& s) noexcept {
  return !s.suspect && s.synced >= std::max(s.journal.barrier, s.arrivals_changed) &&
         s.journal.next.segment == s.last().base() && s.journal.next.position <= s.last().size_bytes();
}

result<void> sync_segments(partition_log& log, log_upkeep::state& s) {
  for (auto i = s.segment_of(log.recovery_point()); i < s.segments.size(); ++i) {
    if (s.segments[i].size_bytes() == 0) continue;
    const auto opened = s.segments[i].log_file(log_upkeep::disk_of(log), log.directory());
    if (!opened && opened.error().code == errc::not_found) continue;
    if (auto synced = opened ? (*opened)->sync() : opened.error(); !synced) return synced;
  }
  return {};
}

}  // namespace

void enter_journal(partition_log& log, journal_id id) {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr || s->journal.barrier != journal_state::never) return;
  if (s->journal.id == journal_id{}) s->journal.id = id;
  const auto path = log.directory() + '/' + journal_id_file_name(s->journal.id);
  // Only the name counts. The text keeps cleanup jobs for empty files away.
  const auto created = log_upkeep::disk_of(log).open(path, open_mode::create);
  const auto text = as_bytes("Names this log in the journal. Do not delete it.\n");
  if (!created || !(*created)->write_at({&text, 1}, 0)) return;
  s->names_changed();
  s->journal.barrier = s->sequence;
}

void check_journal_id(partition_log& log) {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr || s->journal.id == journal_id{}) return;
  if (log_upkeep::disk_of(log).exists(log.directory() + '/' + journal_id_file_name(s->journal.id))) return;
  s->journal.barrier = journal_state::never;
  s->wants_flush = true;
}

journal_id journal_id_of(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s != nullptr ? s->journal.id : journal_id{};
}

bool is_journaled(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s != nullptr && may_use_journal(*s) && s->journal.next.at == log.log_end_offset();
}

std::optional<journal_range> take_journal_range(partition_log& log, std::uint32_t limit_bytes, const journal_pin& pin) {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr || !pin || !may_use_journal(*s)) return std::nullopt;
  auto& journal = s->journal;
  const auto size = s->last().size_bytes() - journal.next.position;
  if (size == 0 || journal.waiting_bytes + size >= limit_bytes) return std::nullopt;
  auto segment = s->last().log_file(log_upkeep::disk_of(log), log.directory());
  if (!segment) return std::nullopt;
  journal.waiting_bytes += size;
  if (!journal.pin) journal.pin = pin;
  if (!journal.later_pin) journal.later_pin = pin;
  return journal_range{journal.id, std::exchange(journal.next, s->end_mark()), log.log_end_offset(),
                       static_cast<std::uint32_t>(size), std::move(*segment)};
}

bool journal_range_done(partition_log& log, const journal_range& range) noexcept {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr || s->journal.id != range.log) return false;
  auto& journal = s->journal;
  if (range.end <= journal.durable_end) return true;
  journal.waiting_bytes -= std::min<std::uint64_t>(journal.waiting_bytes, range.size_bytes);
  // Replay would stop at the missing entry.
  if (!range.is_durable || range.first.at > journal.durable_end) {
    s->suspend_journal();
    return false;
  }
  journal.durable_end = range.end;
  return true;
}

journal_pin journal_pin_of(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s != nullptr ? s->journal.pin : nullptr;
}

void journal_state::flush_prepared(const flush_job& job) noexcept {
  flush_end = job.end;
  later_pin.reset();
}

void journal_state::flush_done(const flush_job& job) noexcept {
  durable_end = std::max(durable_end, job.end);
  if (job.end >= next.at) next = job.mark;
  if (job.end == durable_end) waiting_bytes = next.position - std::min(next.position, job.mark.position);
  if (job.end == flush_end) pin = later_pin;
}

result<void> leave_journal(partition_log& log) {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr) return {};
  if (s->journal.id != journal_id{}) {
    auto& d = log_upkeep::disk_of(log);
    s->journal.barrier = journal_state::never;
    auto done = sync_segments(log, *s);
    if (done) done = d.remove(log.directory() + '/' + journal_id_file_name(s->journal.id));
    if (done || done.error().code == errc::not_found) done = d.sync_directory(log.directory());
    if (!done) {
      note_failed_sync(d, log.directory());
      s->suspect = done.error();
      return done;
    }
  }
  s->journal = {};
  return {};
}

}  // namespace jackdaw::log
