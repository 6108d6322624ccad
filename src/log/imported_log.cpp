// What an import records about a log that Kafka wrote, and how the first open checks it.
#include <algorithm>
#include <array>

#include "batch_scan.hpp"
#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/log/text_lines.hpp"
#include "log_opener.hpp"
#include "log_survey.hpp"

namespace jackdaw::log {
namespace {

// The position of an indexed batch at or before `relative`, or 0. Kafka pads an open index with zeros.
std::uint64_t kafka_index_position(disk& d, const std::string& path, std::int64_t relative) {
  const auto index = d.open(path, open_mode::read_existing);
  if (!index) return 0;
  const auto size = (*index)->size();
  std::array<std::byte, 8> entry{};
  std::uint64_t found = 0;
  for (std::uint64_t low = 0, high = size ? *size / entry.size() : 0; low < high;) {
    const auto middle = low + (high - low) / 2;
    if (!(*index)->read_at(entry, middle * entry.size())) return 0;
    const auto position = load_be<std::uint32_t>(entry.data() + 4);
    if (position == 0 || load_be<std::uint32_t>(entry.data()) > relative) {
      high = middle;
    } else {
      found = position;
      low = middle + 1;
    }
  }
  return found;
}

struct scanned_epochs {
  std::optional<leader_epoch> last;
  leader_epoch current{-1};  // of the last batch that has an epoch
  leader_epoch highest{-1};
  std::optional<epoch_decrease> decrease;

  void add(leader_epoch epoch, offset base) {
    last = epoch;
    if (epoch.value() < 0) return;
    if (epoch < current) decrease = epoch_decrease{base, highest};
    current = epoch;
    highest = std::max(highest, epoch);
  }
};

// Reads the headers of one segment's batches that start before `end`.
result<scanned_epochs> scan_batch_epochs(disk& d, const std::string& path, std::uint64_t position, offset end,
                                         scanned_epochs out) {
  const auto opened = d.open(path, open_mode::read_existing);
  if (!opened) return opened.error();
  const auto size = (*opened)->size();
  if (!size) return size.error();
  for (header_scanner headers(**opened, std::min(position, *size), *size, wait_mode::may_wait);;) {
    const auto step = headers.next();
    if (!step) return step.error();
    if (*step != scan_step::found || headers.header().base_offset() >= end) return out;
    out.add(headers.header().leader_epoch(), headers.header().base_offset());
  }
}

// The epoch of the last batch that starts before `end`, or -1.
result<leader_epoch> batch_epoch_before(disk& d, const std::string& directory, const std::vector<offset>& segments,
                                        offset end) {
  for (auto at = std::ranges::lower_bound(segments, end); at != segments.begin();) {
    const offset base = *--at;
    const auto position = kafka_index_position(d, segment_path(directory, base, ".index"), end - base - 1);
    const auto scanned = scan_batch_epochs(d, segment_path(directory, base, ".log"), position, end, {});
    if (!scanned) return scanned.error();
    if (scanned->last) return *scanned->last;
  }
  return leader_epoch{-1};
}

// A lower epoch replaces the higher entries of the checkpoint, so the batch before its entry shows the decrease.
result<bool> has_unlisted_epochs(disk& d, const std::string& directory, const std::vector<offset>& segments,
                                 offset log_start, const leader_epochs& listed) {
  leader_epoch previous{-1};
  for (const epoch_start& entry : listed.entries()) {
    if (entry.start_offset > log_start) {
      const auto before = batch_epoch_before(d, directory, segments, entry.start_offset);
      if (!before) return before.error();
      // A batch without an epoch can hide the decrease.
      if (*before > previous || (before->value() < 0 && previous.value() >= 0)) return true;
    }
    previous = entry.epoch;
  }
  return listed.empty();
}

// Reads all batch headers only if the checkpoint does not list their epochs.
result<scanned_epochs> scan_log_epochs(disk& d, const std::string& directory, const std::vector<offset>& segments,
                                       offset log_start) {
  const auto text = read_whole(d, directory + "/leader-epoch-checkpoint");
  if (!text && text.error().code != errc::not_found) return text.error();
  const auto decoded = leader_epochs::decode(text ? as_text(*text) : std::string_view());
  const auto listed = decoded ? *decoded : leader_epochs();
  const auto must_scan = has_unlisted_epochs(d, directory, segments, log_start, listed);
  if (!must_scan) return must_scan.error();
  scanned_epochs out;
  for (std::size_t i = 0; *must_scan && i < segments.size(); ++i) {
    const auto scanned = scan_batch_epochs(d, segment_path(directory, segments[i], ".log"), 0, offset{INT64_MAX}, out);
    if (!scanned) return scanned.error();
    out = *scanned;
  }
  out.highest = std::max(out.highest, listed.latest().value_or(leader_epoch{-1}));
  return out;
}

std::string imported_marker_path(const std::string& directory) { return directory + '/' + imported_marker_name; }

result<void> write_imported_marker(disk& d, const std::string& directory, std::optional<epoch_decrease> decrease) {
  const auto path = imported_marker_path(directory);
  if (!decrease && d.exists(path)) return {};
  const std::string text = '\n' + (decrease ? decrease->line() : std::string());
  return replace_file(d, path, as_bytes(text), true);
}

}  // namespace

std::string epoch_decrease::line() const {
  return std::to_string(at.value()) + ' ' + std::to_string(highest.value()) + '\n';
}

result<std::optional<epoch_decrease>> read_epoch_decrease(disk& d, const std::string& directory) {
  using found = std::optional<epoch_decrease>;
  const auto text = read_whole(d, imported_marker_path(directory));
  if (!text && text.error().code == errc::not_found) return found();
  if (!text) return text.error();
  text_lines lines(as_text(*text));
  lines.next();
  text_words words(lines.next());
  const auto at = words.next_number();
  const auto highest = words.next_number();
  if (!at || !highest) return found();
  return found(epoch_decrease{offset{*at}, leader_epoch{static_cast<std::int32_t>(*highest)}});
}

result<bytes_view> prepare_epoch_decrease(disk& d, const partition_log& log, bytes_view batches, leader_epoch current) {
  leader_epoch previous = log.epochs().latest().value_or(leader_epoch{-1});
  offset next = log.local_log_start_offset() < log.log_end_offset() ? log.log_end_offset() : offset{0};
  bool skips_offsets = false;
  bytes_view from_decrease;
  for (protocol::batch_iterator rest(batches); from_decrease.empty();) {
    const std::size_t position = rest.position();
    const auto batch = rest.next();
    if (!batch || !*batch) break;
    const leader_epoch epoch = (*batch)->leader_epoch();
    if (epoch < previous) from_decrease = batches.subspan(position);
    if (epoch < current && (*batch)->base_offset() > next) skips_offsets = true;
    previous = epoch;
    next = (*batch)->next_offset();
  }
  if (from_decrease.empty() && !skips_offsets) return from_decrease;
  // The log is a prefix of the current leader's, whose epoch is above all that Kafka wrote. One such bound therefore
  // covers every decrease, including those that this replica never copies.
  const auto earlier = read_epoch_decrease(d, log.directory());
  if (!earlier) return earlier.error();
  if (*earlier && (*earlier)->at == epoch_decrease::anywhere) return from_decrease;
  const epoch_decrease bound{epoch_decrease::anywhere, current + -1};
  if (auto written = write_imported_marker(d, log.directory(), bound); !written) return written.error();
  return from_decrease;
}

void apply_epoch_decrease(partition_log& log, bytes_view batches) {
  for (protocol::batch_iterator rest(batches); rest.remaining() != 0;) {
    const auto batch = rest.next();
    if (!batch || !*batch) return;
    log.assign_epoch((*batch)->leader_epoch(), (*batch)->base_offset());
  }
}

result<void> copy_imported_marker(disk& d, const std::string& from, const std::string& to) {
  if (!d.exists(imported_marker_path(from))) return {};
  const auto decrease = read_epoch_decrease(d, from);
  return decrease ? write_imported_marker(d, to, *decrease) : result<void>(decrease.error());
}

result<leader_epoch> find_highest_epoch(disk& d, const std::string& directory, const std::vector<offset>& segments,
                                        offset log_start) {
  const auto scanned = scan_log_epochs(d, directory, segments, log_start);
  if (!scanned) return scanned.error();
  return scanned->highest;
}

result<std::optional<epoch_decrease>> find_epoch_decrease(disk& d, const std::string& directory,
                                                          const std::vector<offset>& segments, offset log_start) {
  const auto scanned = scan_log_epochs(d, directory, segments, log_start);
  if (!scanned) return scanned.error();
  return scanned->decrease;
}

std::string imported_end::encode() const {
  return std::to_string(end.value()) + (is_exact ? " exact\n" : " minimum\n");
}

result<imported_end> read_imported_end(disk& d, const std::string& directory) {
  const auto text = read_whole(d, directory + '/' + imported_end_name, 128);
  if (!text) return text.error();
  text_words words(text_lines(as_text(*text)).next());
  const offset end{words.next_number().value_or(0)};
  return imported_end{end, words.next() == "exact"};
}

error log_opener::incomplete_import(offset end, const std::string& cause) const {
  const auto& imported = plan.expected.imported;
  return fail(errc::unsupported,
              "Imported log is incomplete: " + log.directory_ + " would end at offset " + std::to_string(end.value()) +
                  ", but Kafka's log end offset is " + (imported->is_exact ? "" : "at least ") +
                  std::to_string(std::max(imported->end, end).value()) + " (" + cause +
                  "). No segment was changed. Restore the files. To accept the truncation instead, rename the file " +
                  imported_end_name + " in that directory to " + imported_marker_name + ". Then restart the broker");
}

// The file must not come back after a crash, because replication can truncate the log from now on.
result<void> log_opener::verify_imported_end(offset end) {
  const auto& imported = plan.expected.imported;
  if (!imported) return {};
  if (imported->is_exact && end < imported->end) return incomplete_import(end, "records are missing");
  if (content.has_imported_gaps) {  // of an earlier import
    auto removed = d.remove(log.directory_ + '/' + std::string(imported_gaps_name));
    if (removed) removed = d.sync_directory(log.directory_);
    if (!removed) return removed;
  }
  auto renamed = d.rename(log.directory_ + '/' + imported_end_name, imported_marker_path(log.directory_));
  if (!renamed) return renamed;
  return d.sync_directory(log.directory_);
}

}  // namespace jackdaw::log
