#include "jackdaw/migration/log_scan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>

#include "batch_file.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::migration {
namespace {

using segment_paths = std::map<offset, std::string>;  // by base offset

enum class file_tail : std::uint8_t { complete, may_be_torn };

error corrupt_batch_error(const std::string& path, std::uint64_t position, offset next, std::string_view cause) {
  return fail(
      errc::corrupt,
      fmt::format("Corrupt Kafka log: {} (file={} position={} offset={}). After a crash, start Kafka so that it "
                  "recovers the log, and then stop it; otherwise, restore the log from another replica",
                  cause, path, position, next.value()));
}

// Reads consecutive files of one log.
class log_scanner {
 public:
  explicit log_scanner(log::disk& disk, const record_visitor* visit = nullptr, offset from = offset{0})
      : disk_(disk), visit_(visit), from_(from) {}

  // Nothing before the first batch.
  const std::optional<log_end>& end() const noexcept { return end_; }

  result<void> scan(const std::string& path, offset base, file_tail tail, std::uint64_t position = 0) {
    auto file = batch_file::open(disk_, path);
    if (!file) return file.error();
    while (position < file->size()) {
      const offset next = end_ ? std::max(base, end_->end_offset) : base;
      const auto batch = file->batch_at(position);
      if (!batch) return batch.error();
      if (!batch->has_value()) {
        const auto is_corrupt =
            tail == file_tail::complete ? result<bool>(true) : file->has_batch_after(position, next);
        if (!is_corrupt) return is_corrupt.error();
        if (!*is_corrupt) return {};
        return corrupt_batch_error(path, position, next, "a batch is incomplete or has a wrong CRC");
      }
      if (!advance(**batch, base, next)) return corrupt_batch_error(path, position, next, "offsets are out of order");
      if (auto visited = visit_batch(**batch); !visited) {
        return fail(visited.error().code,
                    fmt::format("{} (file={} offset={})", visited.error().detail, path, visiting_.value()));
      }
      position += (*batch)->size_bytes();
    }
    return {};
  }

 private:
  // The CRC does not cover the base offset.
  bool advance(const protocol::batch_view& batch, offset base, offset next) {
    const bool is_legacy = batch.magic() != protocol::batch_magic;
    const offset last = is_legacy ? batch.base_offset() : batch.last_offset();
    if (batch.base_offset() < next || last < batch.base_offset()) return false;
    if (last - base > INT32_MAX || last.value() == INT64_MAX) return false;
    end_ = log_end{is_legacy ? leader_epoch{} : batch.leader_epoch(), last + 1};
    return true;
  }

  result<void> visit_batch(const protocol::batch_view& batch) {
    if (visit_ == nullptr) return {};
    visiting_ = batch.base_offset();
    if (batch.magic() != protocol::batch_magic) return visit_legacy(batch);
    // Compaction leaves batches without records, which can still have a compression type.
    if (batch.last_offset() < from_ || batch.record_count() == 0) return {};
    return visit_records(batch);
  }

  result<void> visit_records(const protocol::batch_view& batch) {
    const auto invalid = [](const error& e) { return fail(errc::corrupt, "Corrupt Kafka log: " + e.detail); };
    if (auto opened = reader_.open(batch); !opened) return invalid(opened.error());
    protocol::record_view record;
    for (;;) {
      const auto has_record = reader_.next(record);
      if (!has_record) return invalid(has_record.error());
      if (!*has_record) return {};
      if (record.offset < from_) continue;
      visiting_ = record.offset;
      if (auto visited = (*visit_)(batch, record); !visited) return visited;
    }
  }

  // A compacted topic can still have messages from before Kafka 0.11.
  result<void> visit_legacy(const protocol::batch_view& message) {
    const auto read =
        protocol::read_legacy_records(message.bytes(), protocol::record_reader::memory_limit_bytes_default);
    if (!read) return read.error();
    for (const auto& record : read->records) {
      protocol::batch_options options;
      options.base_offset = record.offset;
      protocol::batch_builder builder(options);
      builder.add({record.timestamp, record.key, record.value, {}});
      if (auto visited = visit_records(builder.finish().value()); !visited) return visited;
    }
    return {};
  }

  log::disk& disk_;
  const record_visitor* visit_;
  offset from_;
  offset visiting_;
  std::optional<log_end> end_;
  protocol::record_reader reader_;
};

// A .swap file replaces the segments in its offset range, unless a .cleaned file shows that the renames had not
// finished.
result<segment_paths> list_kafka_segments(log::disk& disk, const std::string& directory) {
  const auto entries = disk.list(directory);
  if (!entries) return entries.error();
  segment_paths segments;
  segment_paths swaps;
  offset first_cleaned{INT64_MAX};
  for (const auto& entry : *entries) {
    std::int64_t base = -1;
    const std::string_view suffix = std::from_chars(entry.name.data(), entry.name.data() + entry.name.size(), base).ptr;
    if (base < 0 || entry.is_directory) continue;
    if (suffix == ".log") segments[offset{base}] = directory + '/' + entry.name;
    if (suffix == ".log.swap") swaps[offset{base}] = directory + '/' + entry.name;
    if (suffix.ends_with(".cleaned")) first_cleaned = std::min(first_cleaned, offset{base});
  }
  for (const auto& [base, path] : swaps) {
    if (base >= first_cleaned) break;
    log_scanner scanner(disk);
    if (auto scanned = scanner.scan(path, base, file_tail::complete); !scanned) return scanned.error();
    if (const auto& end = scanner.end())
      segments.erase(segments.lower_bound(base), segments.lower_bound(end->end_offset));
    segments[base] = path;
  }
  return segments;
}

// Only the active segment can be torn, and not after a clean shutdown. The shutdown marker does not cover the metadata
// log, which Kafka closes later.
file_tail tail_of_segment(log::disk& disk, const std::string& directory, const segment_paths& segments, offset base) {
  if (base != segments.rbegin()->first) return file_tail::complete;
  const bool was_closed = !directory.ends_with("__cluster_metadata-0") &&
                          disk.exists(log::parent_directory(directory) + "/.kafka_cleanshutdown");
  return was_closed ? file_tail::complete : file_tail::may_be_torn;
}

log_end end_of_segments(const segment_paths& segments, const std::optional<log_end>& last_batch) {
  log_end end = last_batch.value_or(log_end{});
  if (!segments.empty()) end.end_offset = std::max(end.end_offset, segments.rbegin()->first);
  return end;
}

// The position in the last entry of the offset index, or 0.
std::uint64_t last_indexed_position(log::disk& disk, const std::string& path) {
  const auto index = disk.open(path.substr(0, path.rfind('.')) + ".index", log::open_mode::read_existing);
  if (!index) return 0;
  std::array<std::byte, 8> entry{};
  const auto size = (*index)->size();
  if (!size || *size < entry.size() || !(*index)->read_at(entry, *size - entry.size())) return 0;
  return load_be<std::uint32_t>(entry.data() + 4);
}

}  // namespace

result<log_range> scan_log(log::disk& disk, const std::string& directory, offset from, const record_visitor& visit) {
  const auto segments = list_kafka_segments(disk, directory);
  if (!segments) return segments.error();
  if (segments->empty()) return log_range{};
  auto at = segments->upper_bound(from);
  if (at != segments->begin()) --at;
  log_scanner scanner(disk, &visit, from);
  for (; at != segments->end(); ++at) {
    const auto scanned = scanner.scan(at->second, at->first, tail_of_segment(disk, directory, *segments, at->first));
    if (!scanned) return scanned.error();
  }
  if (scanner.end()) return log_range{segments->begin()->first, end_of_segments(*segments, scanner.end())};
  const auto end = find_log_end(disk, directory);  // a skipped segment can have the last batch
  if (!end) return end.error();
  return log_range{segments->begin()->first, *end};
}

result<void> scan_file(log::disk& disk, const std::string& path, const record_visitor& visit) {
  return log_scanner(disk, &visit).scan(path, offset{0}, file_tail::complete);
}

result<log_end> find_log_end(log::disk& disk, const std::string& directory) {
  const auto segments = list_kafka_segments(disk, directory);
  if (!segments) return segments.error();
  log_scanner scanner(disk);
  for (auto at = segments->rbegin(); at != segments->rend() && !scanner.end(); ++at) {
    const auto& [base, path] = *at;
    const auto tail = tail_of_segment(disk, directory, *segments, base);
    const auto position = last_indexed_position(disk, path);
    auto scanned = scanner.scan(path, base, tail, position);
    if (position != 0 && !scanner.end()) scanned = scanner.scan(path, base, tail);  // the index may be wrong
    if (!scanned) return scanned.error();
  }
  return end_of_segments(*segments, scanner.end());
}

}  // namespace jackdaw::migration
