#include "jackdaw/log/removals.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/log/text_lines.hpp"
#include "log_upkeep.hpp"
#include "swap_names.hpp"

namespace jackdaw::log {

namespace {

std::string removal_checkpoint_path(const std::string& directory) {
  return directory + '/' + removal_checkpoint_file();
}

// A transaction stays open when retention deletes its records. The state at the end of tiered storage is the leader's.
bool depends_on_later_records(const partition_log& log) {
  if (log.size_bytes() != 0) return true;
  if (log.local_log_start_offset() > log.log_start_offset()) return false;
  return std::ranges::any_of(log.describe_producers(),
                             [](const producer_description& p) { return p.transaction_start != no_offset; });
}

// Without a mark ID, nothing shows that the leader has removed more since the copy was complete.
bool is_copying_unmarked(const partition_log& log, broker_id leader) {
  const auto own = removals(log);
  return own.source == copy_source{leader, 0} && log.log_end_offset() < std::max(own.mark.end, own.unmarked_copy_end);
}

}  // namespace

result<void> removal_checkpoint::write(disk& d, const std::string& directory) const {
  std::string text = "0\n";
  for (const std::int64_t value : {mark.end.value(), mark.id, std::int64_t{source.leader.value()}, source.mark_id})
    text += std::to_string(value) + '\n';
  // A crash must not combine a new source with the segments that a restart has discarded.
  if (auto synced = d.sync_directory(directory); !synced) return synced;
  return replace_file(d, removal_checkpoint_path(directory), as_bytes(text), true);
}

result<removal_checkpoint> removal_checkpoint::read(disk& d, const std::string& directory) {
  const auto text = read_whole(d, removal_checkpoint_path(directory), 256);
  if (!text) return text.error();
  text_lines lines(as_text(*text));
  const auto version = lines.next_number();
  const auto end = lines.next_number();
  const auto id = lines.next_number();
  const auto leader = lines.next_number();
  const auto source_id = lines.next_number();
  if (version != 0 || !end || *end < 0 || !id || !leader || !source_id)
    return fail(errc::corrupt, removal_checkpoint_path(directory) + " is corrupt");
  return removal_checkpoint{{offset{*end}, *id}, {broker_id{static_cast<std::int32_t>(*leader)}, *source_id}, true};
}

removal_checkpoint removals(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr) return {};
  auto own = s->removals;
  if (std::exchange(own.is_dormant, false) && !log.config().cleanup_compact) own.mark = {};
  return own;
}

void set_removals(partition_log& log, const removal_checkpoint& to) noexcept {
  if (auto* s = log_upkeep::state_of(log)) s->removals = to;
}

result<void> prepare_removals(partition_log& log, timestamp_ms now) { return log_upkeep::ensure_state(log, now); }

// The cleaner's next pass stores the change. A mark that is too high until then only causes needless copies.
void limit_removals(partition_log& log, offset epoch_start) noexcept {
  const auto mark = removals(log).mark;
  if (mark.end > epoch_start) set_removals(log, {.mark = {epoch_start, mark.id}});
}

bool needs_mark_id(const partition_log& log) noexcept {
  const auto own = removals(log);
  return log.config().cleanup_compact && log.segment_count() != 0 && own.mark.id == 0 && !own.is_stored;
}

void set_mark_id(partition_log& log, std::int64_t id) noexcept {
  if (auto* s = log_upkeep::state_of(log)) s->removals.mark.id = id;
}

void note_unmarked_source(partition_log& log, broker_id leader, offset end, timestamp_ms now) {
  // The append that follows reports a failure.
  if (!is_copying_unmarked(log, leader) && (depends_on_later_records(log) || !prepare_removals(log, now))) return;
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr) return;
  s->removals.source = {leader, 0};
  s->removals.unmarked_copy_end = end;
}

// The offsets of the two marks are not enough: a commit marker below an earlier removal is removed later, when the last
// record of its transaction has been superseded.
copy_step next_copy_step(const partition_log& log, broker_id leader, const protocol::removal_mark& leaders_mark) {
  const auto own = removals(log);
  const offset end = log.log_end_offset();
  if (end >= leaders_mark.end) return end < own.mark.end ? copy_step::limit : copy_step::append;
  const bool is_same_source =
      leaders_mark.id == 0 ? is_copying_unmarked(log, leader) : own.source == copy_source{leader, leaders_mark.id};
  if (is_same_source) return copy_step::append;
  return depends_on_later_records(log) ? copy_step::restart : copy_step::adopt;
}

}  // namespace jackdaw::log
