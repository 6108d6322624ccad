#include "legacy_segments.hpp"

#include <algorithm>
#include <array>

#include "../state/batch_file.hpp"
#include "../switch/switch_files.hpp"
#include "directory_listing.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/log/leader_epochs.hpp"
#include "jackdaw/log/text_lines.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::migration::partitions {
namespace {

// An operator creates this file in a partition directory, to have all of its segments scanned.
constexpr const char* scan_all_name = "convert-all-segments";

struct segment_start {
  offset base;
  bool lacks_epoch = false;  // the first batch has format v0 or v1, or was converted from it
};

// Omits the empty segments.
result<std::vector<segment_start>> read_segment_starts(log::disk& d, const listed_log& one) {
  std::vector<segment_start> starts;
  for (const offset base : one.files.segments) {
    const auto opened = d.open(kafka_segment{one.path, base}.path(".log"), log::open_mode::read_existing);
    if (!opened && opened.error().code == errc::not_found) continue;  // a running broker deleted it
    if (!opened) return opened.error();
    std::array<std::byte, protocol::batch_peek_bytes> head{};
    const auto got = (*opened)->read_at(head, 0);
    if (!got) return got.error();
    if (*got == 0) continue;
    const bool lacks_epoch =
        head.back() < std::byte{2} || load_be<std::int32_t>(head.data() + protocol::batch_field::leader_epoch) < 0;
    starts.push_back({base, lacks_epoch && protocol::peek_batch_size(head).has_value()});
  }
  return starts;
}

// Kafka clears leader-epoch-checkpoint when it appends a message of format v0 or v1.
result<offset> first_epoch_start(log::disk& d, const listed_log& one) {
  const auto text = log::read_whole(d, one.path + "/leader-epoch-checkpoint");
  if (!text && text.error().code != errc::not_found) return text.error();
  const auto epochs = log::leader_epochs::decode(text ? as_text(*text) : std::string_view());
  return epochs && !epochs->empty() ? epochs->entries().front().start_offset : offset{INT64_MAX};
}

// Reading all segments would make the downtime depend on the size of the data. A conversion does not change which
// segments are selected, so a repeated run finds the remaining ones.
result<std::vector<kafka_segment>> select_candidate_segments(log::disk& d, const listed_log& one, bool is_clean) {
  const auto starts = read_segment_starts(d, one);
  if (!starts) return starts.error();
  const auto first_epoch = first_epoch_start(d, one);
  if (!first_epoch) return first_epoch.error();
  const auto lacks_epoch = [&](std::size_t i) { return i < starts->size() && (*starts)[i].lacks_epoch; };
  const bool scans_all = d.exists(one.path + '/' + scan_all_name);
  std::vector<kafka_segment> selected;
  for (std::size_t i = 0; i < starts->size(); ++i) {
    const offset base = (*starts)[i].base;
    if (scans_all || base < *first_epoch || (i > 0 && lacks_epoch(i - 1)) || lacks_epoch(i) || lacks_epoch(i + 1))
      selected.push_back({one.path, base, i == 0, !is_clean && base == one.files.segments.back()});
  }
  return selected;
}

result<bool> has_legacy_header(log::disk& d, const std::string& path) {
  auto input = batch_file::open(d, path);
  if (!input) return input.error();
  for (std::uint64_t position = 0; position + protocol::batch_peek_bytes <= input->size();) {
    const auto head = input->read(position, protocol::batch_peek_bytes);
    if (!head) return head.error();
    const auto size = protocol::peek_batch_size(*head);
    if (!size) break;
    if (head->back() < std::byte{2}) return true;
    position += *size;
  }
  return false;
}

// A running broker can delete or truncate the files.
bool is_concurrent_change(const error& cause) { return cause.code == errc::not_found || cause.code == errc::busy; }

result<void> find_unscanned_legacy_segments(log::disk& d, listed_log& one, std::vector<std::string>& paths) {
  if (auto listed = survey_log(d, one); !listed) return listed;
  const auto candidates = select_candidate_segments(d, one, false);
  if (!candidates) return candidates.error();
  for (const offset base : one.files.segments) {
    if (std::ranges::binary_search(*candidates, base, {}, &kafka_segment::base)) continue;
    const auto path = kafka_segment{one.path, base}.path(".log");
    const auto found = has_legacy_header(d, path);
    if (!found && !is_concurrent_change(found.error())) return found.error();
    if (found && *found) paths.push_back(path);
  }
  return {};
}

struct legacy_log {
  bool was_scanned = false;
  bool has_unfinished_swap = false;
  std::vector<std::pair<kafka_segment, segment_estimate>> segments;
  std::vector<std::string> corrupt;
};

// Finishing a swap of Kafka's cleaner would install old messages, or indexes that belong to another file.
result<bool> has_legacy_swap(log::disk& d, const listed_log& one, bool has_legacy_segments) {
  const auto entries = d.list(one.path);
  if (!entries) return entries.error();
  for (const auto& entry : *entries) {
    if (has_legacy_segments && entry.name.ends_with(".swap")) return true;
    if (!entry.name.ends_with(".log.swap")) continue;
    const offset base{log::parse_number(std::string_view(entry.name).substr(0, 20)).value_or(0)};
    const auto estimate = estimate_conversion(d, {one.path, base}, one.path + '/' + entry.name);
    if (estimate ? estimate->has_legacy_messages : estimate.error().code == errc::corrupt) return true;
    if (!estimate && estimate.error().code != errc::not_found) return estimate.error();
  }
  return false;
}

result<void> scan_legacy_log(log::disk& d, listed_log& one, bool is_clean, legacy_log& out) {
  if (auto listed = survey_log(d, one); !listed) return listed;
  const auto candidates = select_candidate_segments(d, one, is_clean);
  if (!candidates) return candidates.error();
  out.was_scanned = !candidates->empty();
  for (const auto& segment : *candidates) {
    const auto estimate = estimate_conversion(d, segment, segment.path(".log"));
    if (estimate) {
      if (estimate->has_legacy_messages) out.segments.emplace_back(segment, *estimate);
    } else if (estimate.error().code == errc::corrupt) {
      out.corrupt.push_back(estimate.error().detail);
    } else if (estimate.error().code != errc::not_found) {
      return estimate.error();
    }
  }
  const auto has_swap = has_legacy_swap(d, one, !out.segments.empty());
  if (!has_swap) return has_swap.error();
  out.has_unfinished_swap = *has_swap;
  return {};
}

class legacy_planner {
 public:
  legacy_planner(log::disk& d, std::uint64_t segment_bytes_max) : disk_(d), segment_bytes_max_(segment_bytes_max) {}

  result<void> add(directory_listing& listing) {
    std::vector<legacy_log> logs(listing.logs.size());
    const auto scan = [&](listed_log& one, std::size_t i) {
      return scan_legacy_log(disk_, one, listing.is_clean, logs[i]);
    };
    if (auto scanned = for_each_log(disk_, listing, scan); !scanned) return scanned;
    growth_bytes_ = 0;
    for (std::size_t i = 0; i < logs.size(); ++i) {
      const auto& path = listing.logs[i].path;
      if (logs[i].was_scanned) plan_.scanned_logs.insert(path);
      if (logs[i].has_unfinished_swap) swapping_.push_back(path);
      if (!logs[i].segments.empty()) converted_.push_back(path);
      corrupt_.insert(corrupt_.end(), logs[i].corrupt.begin(), logs[i].corrupt.end());
      for (const auto& [segment, estimate] : logs[i].segments) add_segment(listing.path, segment, estimate);
    }
    return {};
  }

  legacy_plan finish() {
    report_paths(plan_.found,
                 {severity::blocker, "legacy_messages", "Segments with message format v0 or v1 cannot be converted",
                  "If Kafka was killed, start it so that it recovers the logs, and then stop it. Otherwise, restore "
                  "them from a copy of the data directory or another replica, or delete these records with "
                  "kafka-delete-records"},
                 corrupt_);
    report_paths(
        plan_.found,
        {severity::blocker, "legacy_messages", "Logs with message format v0 or v1 have an unfinished compaction",
         "Start Kafka so that it finishes the compaction, and then stop it"},
        swapping_);
    report_paths(plan_.found,
                 {severity::blocker, "legacy_messages", "Segments would exceed 2 GiB in message format v2",
                  "Lower the topic's segment.bytes and reassign the partition to other brokers, which write smaller "
                  "segments. Alternatively, migrate with a cluster link"},
                 oversized_);
    report_paths(plan_.found,
                 {severity::warning, "legacy_conversion", "The import rewrites segments with message format v0 or v1",
                  "Allow for the extra downtime. The records do not change, and Kafka can read the new segments"},
                 converted_);
    return std::move(plan_);
  }

 private:
  void add_segment(const std::string& data_directory, const kafka_segment& segment, const segment_estimate& estimate) {
    plan_.segments.push_back(segment);
    if (estimate.converted_bytes > segment_bytes_max_) oversized_.push_back(segment.path(".log"));
    // The new segment exists next to the old one. It overwrites the temporary file of an interrupted run.
    const auto leftover = disk_.file_size(segment.temporary_path());
    const auto written = estimate.converted_bytes + estimate.index_bytes;
    auto& required = plan_.required_bytes[data_directory];
    required = std::max(required, growth_bytes_ + written - std::min(written, leftover ? *leftover : 0));
    growth_bytes_ += written - std::min(written, estimate.size_bytes);
  }

  log::disk& disk_;
  std::uint64_t segment_bytes_max_;
  std::uint64_t growth_bytes_ = 0;  // of the current data directory, so far
  legacy_plan plan_;
  std::vector<std::string> corrupt_;
  std::vector<std::string> swapping_;
  std::vector<std::string> oversized_;
  std::vector<std::string> converted_;
};

}  // namespace

result<legacy_plan> plan_legacy_conversion(log::disk& d, const std::vector<std::string>& directories,
                                           std::uint64_t segment_bytes_max) {
  legacy_planner planner(d, segment_bytes_max);
  for (const auto& path : directories) {
    auto listing = list_data_directory(d, path);
    if (!listing) return listing.error();
    if (auto added = planner.add(*listing); !added) return added.error();
  }
  return planner.finish();
}

result<findings> check_unscanned_segments(log::disk& d, const std::vector<std::string>& directories) {
  std::vector<std::string> paths;
  for (const auto& directory : directories) {
    auto listing = list_data_directory(d, directory);
    if (!listing) return listing.error();
    // One log at a time, to leave disk bandwidth to Kafka.
    for (auto& one : listing->logs) {
      const auto searched = find_unscanned_legacy_segments(d, one, paths);
      if (!searched && !is_concurrent_change(searched.error())) return searched.error();
    }
  }
  findings found;
  report_paths(found,
               {severity::blocker, "legacy_messages", "The import would miss segments with message format v0 or v1",
                std::string("Create an empty file named ") + scan_all_name +
                    " in each of these partition directories, then repeat the command"},
               paths);
  return found;
}

result<std::uint64_t> legacy_bytes_on_device(log::disk& d, const legacy_plan& plan, const std::string& directory) {
  std::uint64_t total = 0;
  for (const auto& [path, bytes] : plan.required_bytes) {
    const auto own = d.identify(directory);
    const auto other = d.identify(path);
    if (!own || !other) return own ? other.error() : own.error();
    if (own->device == other->device) total += bytes;
  }
  return total;
}

result<void> convert_legacy_segments(log::disk& d, const legacy_plan& plan) {
  for (const auto& segment : plan.segments) {
    if (auto converted = convert_segment(d, segment); !converted) return converted;
  }
  return switching::path_set{.directories = plan.scanned_logs}.sync(d);
}

}  // namespace jackdaw::migration::partitions
