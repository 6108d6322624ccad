#include "recovery.hpp"

#include <algorithm>
#include <limits>

#include "compaction/swap_names.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/log/journal_format.hpp"
#include "jackdaw/log/text_lines.hpp"
#include "tiered_marker.hpp"

namespace jackdaw::log {

namespace {

constexpr std::size_t digits = 20;
constexpr std::size_t search_step_bytes = 1024 * 1024;

bool is_leftover(std::string_view name) {
  return name.ends_with(".deleted") || name.ends_with(".tmp") || name.ends_with(".cleaned");
}

void sort_name(const std::string& name, directory_content& out) {
  if (name == "partition.metadata") {
    out.has_metadata = true;
    return;
  }
  if (name.ends_with(cleaned_suffix) && name == removal_checkpoint_file()) {
    out.has_removal_checkpoint = true;
    return;
  }
  if (const auto id = id_of_journal_id_file(name); id && out.journal == journal_id{}) {
    out.journal = *id;
    return;
  }
  if (is_leftover(name)) {
    out.leftovers.push_back(name);
    return;
  }
  if (name == recovery_limit_name) out.recovery_limit = offset{0};
  if (name == sync_failed_name) out.has_failed_sync = true;
  if (name == tiered_marker_name) out.has_tiered_marker = true;
  if (name == handed_over_name) out.has_moved = true;
  if (name == imported_gaps_name) out.has_imported_gaps = true;
  if (name == imported_end_name) out.has_imported_end = true;
  if (name == imported_end_name || name == imported_marker_name) out.allows_epoch_decrease = true;
  const auto base = base_of_file(name);
  if (!base) return;
  const std::string_view suffix = std::string_view(name).substr(digits);
  if (suffix == ".log") out.segments.push_back(*base);
  if (suffix == ".snapshot") out.snapshots.push_back(*base);
  if (suffix == restoring_suffix) out.restoring_until = std::max(out.restoring_until, *base);
  const bool is_txn_index = suffix == ".txnindex" || suffix == ".txncrc";
  if (is_txn_index) out.txn_indexes.push_back(*base);
  if (is_txn_index || suffix == ".index" || suffix == ".timeindex") out.indexes.push_back(name);
  if (suffix == ".index") out.indexed.push_back(*base);
}

// A crash between the renames of a deletion can leave an index behind that has no segment any more.
void drop_orphans(directory_content& content) {
  const auto is_orphan = [&](const std::string& name) {
    return !std::binary_search(content.segments.begin(), content.segments.end(), *base_of_file(name));
  };
  for (const auto& name : content.indexes) {
    if (is_orphan(name)) content.leftovers.push_back(name);
  }
  if (content.segments.empty() && content.has_removal_checkpoint)
    content.leftovers.push_back(removal_checkpoint_file());
  // Producer snapshots without the records that they were made from.
  while (content.segments.empty() && !content.snapshots.empty()) {
    content.leftovers.push_back(segment_file_name(content.snapshots.back(), ".snapshot"));
    content.snapshots.pop_back();
  }
}

// The indexes of a segment hold 32 bits of an offset.
constexpr std::int64_t segment_offsets_max = std::numeric_limits<std::int32_t>::max();

// Why the batch can't come next; empty if it can.
std::string why_not_next(const protocol::batch_view& batch, offset next, offset_bounds bounds,
                         std::optional<leader_epoch> lowest_epoch) {
  if (batch.base_offset() < next || batch.last_offset() < batch.base_offset()) {
    return "found a batch at offset " + std::to_string(batch.base_offset().value()) + ", expected " +
           std::to_string(next.value()) + " or higher";
  }
  // Checksums don't cover the base offset.
  if (batch.last_offset() - next > segment_offsets_max) return "offset exceeds the range of a segment";
  if (batch.last_offset() >= bounds.limit) return "offsets overlap the next segment";
  if (bounds.is_displaced(batch, next))
    return "found a batch at offset " + std::to_string(batch.base_offset().value()) + " that skips the recovery point";
  // Checksums don't cover the epoch either, and batches of an earlier leader may lie behind a truncated file's end.
  if (lowest_epoch && batch.leader_epoch() < *lowest_epoch) {
    return "a batch with leader epoch " + std::to_string(batch.leader_epoch().value()) +
           " follows a batch with leader epoch " + std::to_string(lowest_epoch->value());
  }
  return {};
}

// Epochs that began in a gap before the batch, or with it.
void take_epochs_between(offset gap, const protocol::batch_view& batch, const leader_epochs& noted,
                         leader_epochs& epochs) {
  if (gap == batch.base_offset()) return;
  for (const epoch_start& e : noted.entries()) {
    if (e.start_offset < gap || e.start_offset > batch.base_offset() || e.epoch > batch.leader_epoch()) continue;
    if (const auto latest = epochs.latest(); !latest || *latest < e.epoch) epochs.assign(e.epoch, e.start_offset);
  }
}

bool may_be_batch(const std::byte* at, std::uint64_t room, offset next) noexcept {
  if (load_be<std::int8_t>(at + protocol::batch_field::magic) != protocol::batch_magic) return false;
  const auto length = load_be<std::int32_t>(at + protocol::batch_field::length);
  if (length < static_cast<std::int32_t>(protocol::batch_header_bytes - protocol::batch_prefix_bytes)) return false;
  if (protocol::batch_prefix_bytes + static_cast<std::uint64_t>(length) > room) return false;
  const auto base = load_be<std::int64_t>(at + protocol::batch_field::base_offset);
  constexpr std::int64_t plausible_distance = std::int64_t{1} << 40;
  return base >= next.value() && base - next.value() < plausible_distance;
}

}  // namespace

std::optional<offset> base_of_file(std::string_view name) {
  if (name.size() <= digits) return std::nullopt;
  const auto number = parse_number(name.substr(0, digits));
  if (!number || *number < 0) return std::nullopt;
  return offset{*number};
}

std::string segment_file_name(offset base, const char* suffix) { return segment_path("", base, suffix).substr(1); }

directory_content classify_files(const std::vector<directory_entry>& entries) {
  directory_content out;
  for (const auto& entry : entries) {
    if (!entry.is_directory) sort_name(entry.name, out);
  }
  for (auto* list : {&out.segments, &out.snapshots, &out.txn_indexes, &out.indexed})
    std::sort(list->begin(), list->end());
  drop_orphans(out);
  return out;
}

result<offset> read_recovery_limit(disk& d, const std::string& directory) {
  const auto text = read_whole(d, directory + '/' + std::string(recovery_limit_name), 64);
  if (!text) return text.error();
  return std::max(offset{parse_number(as_text(*text)).value_or(0)}, offset{0});
}

// If even this fails, the disk is full or gone, and the failure can't be noted anywhere.
void note_failed_sync(disk& d, const std::string& directory) {
  static_cast<void>(d.open(directory + '/' + std::string(sync_failed_name), open_mode::truncate));
}

result<void> cut_at(file& f, std::uint64_t size) {
  if (auto truncated = f.truncate(size); !truncated) return truncated;
  return f.sync();
}

std::string encode_partition_metadata(const uuid& topic_id) {
  return "version: 0\ntopic_id: " + to_string(topic_id) + '\n';
}

result<uuid> decode_partition_metadata(std::string_view text) {
  std::optional<uuid> id;
  for (text_lines lines(text); !lines.at_end();) {
    const std::string_view line = lines.next();
    constexpr std::string_view key = "topic_id: ";
    if (line.starts_with(key)) id = parse_uuid(line.substr(key.size()));
  }
  if (!id) return fail(errc::corrupt, "partition.metadata contains no topic ID");
  return *id;
}

result<segment_check> check_segment(disk& d, const std::string& directory, segment& s, std::uint64_t file_size,
                                    offset_bounds bounds, std::uint32_t index_interval_bytes, leader_epochs& epochs,
                                    const leader_epochs& noted, bool allows_epoch_decrease) {
  auto f = s.log_file(d, directory);
  if (!f) return f.error();
  const std::uint64_t from = s.size_bytes() == 0 ? UINT64_MAX : s.size_bytes();  // the batch before isn't known
  batch_stream batches(**f, s.size_bytes(), file_size);
  bool has_space = true;  // otherwise the index entries stay in memory, as after an append
  for (bool first = true;;) {
    auto step = batches.skim();
    if (!step && step.error().code == errc::io) return segment_check{batch_fault::unreadable, step.error().detail};
    if (!step) return step.error();
    const std::uint64_t at = s.size_bytes();
    if (*step == scan_step::end) return segment_check{};
    if (*step == scan_step::incomplete)
      return segment_check{batch_fault::invalid_bytes, "the last batch is incomplete"};
    if (*step == scan_step::damaged)
      return segment_check{batch_fault::invalid_bytes, "invalid batch header (expected magic 2)"};
    const auto& batch = batches.batch();
    // The checkpoint's epochs from here on may be of lost batches: the batches tell the epochs.
    if (first) epochs.truncate_from_end(std::max(batch.base_offset(), s.end()));
    first = false;
    if (auto valid = batches.validate(); !valid) return segment_check{batch_fault::invalid_bytes, valid.error().detail};
    std::string why = why_not_next(batch, s.end(), bounds, allows_epoch_decrease ? std::nullopt : epochs.latest());
    if (!why.empty()) return segment_check{batch_fault::invalid_offsets, std::move(why)};
    if (at != from) take_epochs_between(s.end(), batch, noted, epochs);
    s.note_batch({batch.base_offset(), batch.last_offset(), batches.size_bytes(), batch.max_timestamp()},
                 index_interval_bytes);
    JD_ASSERT(s.size_bytes() == batches.next_position(), s.size_bytes(), batches.next_position(), directory);
    if (epochs.latest() != batch.leader_epoch()) epochs.assign(batch.leader_epoch(), batch.base_offset());
    if (has_space && s.wants_index_write()) {
      const auto written = s.write_index(d, directory);
      if (!written && written.error().code != errc::no_space) return written.error();
      has_space = bool(written);
    }
  }
}

result<std::optional<batch_place>> find_valid_batch(file& f, std::uint64_t position, std::uint64_t file_size,
                                                    offset next, offset end) {
  constexpr std::size_t header = protocol::batch_header_bytes;
  std::vector<std::byte> window(search_step_bytes + header);
  for (std::uint64_t start = position + 1; start + header <= file_size; start += search_step_bytes) {
    auto got = f.read_at(window, start);
    if (!got) return got.error();
    for (std::size_t i = 0; i < search_step_bytes && i + header <= *got; ++i) {
      if (!may_be_batch(window.data() + i, file_size - start - i, next)) continue;
      const protocol::batch_view found(bytes_view(window).subspan(i, header));
      if (end != no_offset && (found.base_offset() >= end || found.next_offset() != end)) continue;
      batch_stream candidate(f, start + i, file_size);
      auto step = candidate.skim();
      if (!step) return step.error();
      if (*step == scan_step::found && candidate.validate())
        return std::optional(batch_place{start + i, candidate.size_bytes(), found.base_offset()});
    }
  }
  return std::optional<batch_place>{};
}

}  // namespace jackdaw::log
