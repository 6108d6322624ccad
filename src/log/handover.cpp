#include "jackdaw/log/handover.hpp"

#include <algorithm>
#include <array>

#include "handed_over.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/text_lines.hpp"
#include "log_upkeep.hpp"
#include "recovery.hpp"

namespace jackdaw::log {

namespace {

constexpr std::string_view epochs_name = "leader-epoch-checkpoint";

std::string path_in(const std::string& directory, std::string_view name) { return directory + '/' + std::string(name); }

}  // namespace

// ---- the file

std::string handed_over::encode() const {
  std::string out = "0\n";
  for (const offset value : {log_start, recovery_point, high_watermark, cleaned_to})
    out += std::to_string(value.value()) + '\n';
  return out;
}

result<std::optional<handed_over>> handed_over::read(disk& d, const std::string& directory) {
  const auto text = read_whole(d, path_in(directory, handed_over_name), 256);
  if (!text && text.error().code == errc::not_found) return std::optional<handed_over>{};
  if (!text) return text.error();
  text_lines lines(as_text(*text));
  std::array<offset, 4> values;
  bool is_sound = lines.next() == "0";
  for (offset& value : values) {
    const auto number = lines.next_number();
    is_sound = is_sound && number && *number >= 0;
    value = offset{number.value_or(0)};
  }
  if (!is_sound) return fail(errc::corrupt, path_in(directory, handed_over_name) + " is corrupt");
  return std::optional{handed_over{values[0], values[1], values[2], values[3]}};
}

result<void> forget_handed_over(disk& d, const std::string& directory) {
  auto removed = d.remove(path_in(directory, handed_over_name));
  if (!removed) return removed.error().code == errc::not_found ? result<void>() : removed;
  return d.sync_directory(directory);
}

result<void> raise_handed_over(disk& d, const std::string& directory, offset handed_over::*field, offset value) {
  const auto earlier = handed_over::read(d, directory);
  if (!earlier) return earlier.error();
  auto handed = earlier->value_or(handed_over{});
  handed.*field = std::max(handed.*field, value);
  const std::string text = handed.encode();
  return replace_file(d, path_in(directory, handed_over_name), as_bytes(text), true);
}

result<void> hand_over_log_start(disk& d, const std::string& directory, offset log_start) {
  return raise_handed_over(d, directory, &handed_over::log_start, log_start);
}

offset handed_over_high_watermark(disk& d, const std::string& directory) {
  const auto handed = handed_over::read(d, directory);
  return handed && *handed ? (*handed)->high_watermark : offset{0};
}

// ---- handing over

log_handover::log_handover(const partition_log& from, offset high_watermark)
    : epochs_(from.epochs().encode()), removals_(removals(from)) {
  const auto* s = log_upkeep::state_of(from);
  // The copy is synced up to its end, so that is its recovery point.
  const handed_over handed{from.log_start_offset(), from.log_end_offset(), high_watermark,
                           s != nullptr ? s->cleaned_to : offset{0}};
  offsets_ = handed.encode();
  snapshot_name_ = segment_path("", from.log_end_offset(), ".snapshot");
  if (s != nullptr) producers_ = s->producers.encode_snapshot();
  if (s != nullptr && !s->arrivals.empty()) arrivals_ = s->arrivals.encode();
}

result<void> log_handover::put_into(disk& d, const std::string& directory) const {
  if (removals_ != removal_checkpoint{}) {
    if (auto put = removals_.write(d, directory); !put) return put;
  }
  if (!arrivals_.empty()) {
    if (auto put = replace_file(d, arrival_table::path_in(directory), as_bytes(arrivals_), false); !put) return put;
  }
  if (producers_) {
    if (auto put = replace_file(d, directory + snapshot_name_, *producers_, false); !put) return put;
  }
  if (auto put = replace_file(d, path_in(directory, epochs_name), as_bytes(epochs_), false); !put) return put;
  return replace_file(d, path_in(directory, handed_over_name), as_bytes(offsets_), true);
}

result<void> take_handover(partition_log& copy, disk& d, timestamp_ms now) {
  const auto handed = handed_over::read(d, copy.directory());
  if (!handed) return handed.error();
  const auto text = read_whole(d, path_in(copy.directory(), epochs_name));
  if (!text) return text.error();
  auto epochs = leader_epochs::decode(as_text(*text));
  if (!epochs) return epochs.error();
  if (!*handed || (*handed)->recovery_point < std::max(copy.log_end_offset(), (*handed)->log_start))
    return fail(errc::corrupt, path_in(copy.directory(), handed_over_name) + " is missing or corrupt");
  const offset_range gap{copy.log_end_offset(), (*handed)->recovery_point};
  if (auto stored = store_moved_gap(d, copy.directory(), gap); !stored) return stored;
  const bool has_files = d.exists(segment_path(copy.directory(), (*handed)->recovery_point, ".snapshot"));
  return log_upkeep::take_handover(copy, **handed, std::move(*epochs), has_files, now);
}

result<void> log_upkeep::take_handover(partition_log& copy, const handed_over& handed, leader_epochs epochs,
                                       bool has_files, timestamp_ms now) {
  const offset end = handed.recovery_point;
  JD_ASSERT(copy.log_end_ <= end, copy.log_end_.value(), end.value(), copy.directory_);
  copy.epochs_ = std::move(epochs);
  if (!has_files) return {};
  // Behind the last batch there may be offsets whose records are gone.
  const bool has_gap = copy.log_end_ < end;
  copy.log_end_ = end;
  if (!copy.state_) {
    copy.log_start_ = copy.recovery_point_ = end;  // no record is left
    if (auto made = copy.make_state(now); !made) return made;
  }
  state& s = *copy.state_;
  s.epochs_changed = ++s.sequence;
  s.cleaned_to = handed.cleaned_to;
  if (s.snapshots.empty() || s.snapshots.back() != end) s.snapshots.push_back(end);
  if (copy.log_start_ < handed.log_start) copy.start_moved(handed.log_start);
  if (!has_gap || s.last().size_bytes() == 0) return {};
  s.last().set_end(end);
  return copy.roll(now);  // the new segment's name tells the next start where the log ends
}

void inherit(partition_log& copy, partition_log& log) { log_upkeep::inherit(copy, log); }

void log_upkeep::inherit(partition_log& copy, partition_log& log) {
  JD_ASSERT(copy.log_end_ == log.log_end_, copy.log_end_.value(), log.log_end_.value(), copy.directory_);
  const bool has_new_epochs = copy.epochs_ != log.epochs_;
  copy.epochs_ = log.epochs_;
  if (copy.state_ && log.state_) {
    state& s = *copy.state_;
    if (has_new_epochs) s.epochs_changed = ++s.sequence;
    s.producers = std::move(log.state_->producers);
    s.producers.segment_begins(s.last().base());
    s.producers.synced_to(copy.recovery_point_);
    s.cleaned_to = log.state_->cleaned_to;
    s.removals = log.state_->removals;
    s.arrivals = std::move(log.state_->arrivals);
    for (segment& copied : s.segments) copied.forget_first_arrival();
  }
  if (copy.log_start_ < log.log_start_) copy.start_moved(log.log_start_);
}

}  // namespace jackdaw::log
