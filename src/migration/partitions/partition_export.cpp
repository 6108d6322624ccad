// Removes from Jackdaw's data directories what Kafka would reject or misread.
#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "directory_listing.hpp"
#include "jackdaw/log/journaled_log.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/log/recovered_journal.hpp"
#include "jackdaw/log/snapshot_rewind.hpp"
#include "jackdaw/metadata/image.hpp"
#include "producer_retries.hpp"

namespace jackdaw::migration {
namespace partitions {
namespace {

result<directory_listing> list_for_export(log::disk& d, const std::string& path) {
  auto listing = list_data_directory(d, path);
  if (!listing) return listing;
  auto done = for_each_log(d, *listing, [&d](listed_log& one, std::size_t) -> result<void> {
    if (auto listed = survey_log(d, one); !listed) return listed;
    one.topic_id = log::topic_id_of(d, one.path);
    if (one.topic_id || !one.files.has_metadata) return {};
    // Only a torn file may be replaced, not one that cannot be read.
    const auto content = log::read_whole(d, one.path + "/partition.metadata");
    return content ? result<void>{} : result<void>(content.error());
  });
  if (done) done = read_checkpoints(d, *listing);
  if (!done) return done.error();
  return listing;
}

// Like a broker, this matches a log without a topic ID by name.
const metadata::topic* topic_of(const listed_log& one, const metadata::image& image) {
  const auto* topic = image.find_topic(one.tp.topic);
  const bool matches =
      topic != nullptr && topic->has(one.tp.partition) && one.topic_id.value_or(topic->id()) == topic->id();
  return matches ? topic : nullptr;
}

// Orders the copies of a partition as a broker does at startup.
auto rank_of(log::disk& d, const listed_log& one, const metadata::image& image, broker_id self) {
  const auto* topic = topic_of(one, image);
  bool is_assigned = false;
  if (const auto text = log::read_whole(d, log::parent_directory(one.path) + "/meta.properties"); text && topic) {
    const auto meta = log::meta_properties::decode(as_text(*text));
    is_assigned = meta && topic->partition(one.tp.partition).directories.of(self) == meta->directory_id;
  }
  return std::tuple{topic != nullptr, is_assigned, d.exists(one.path + log::moved_here_marker),
                    log::extent_of(d, one.path)};
}

void retire_duplicates(log::disk& d, std::vector<directory_listing>& listings, const metadata::image& image,
                       broker_id self) {
  std::map<log::topic_partition, listed_log*> selected;
  for (auto& listing : listings) {
    for (auto& one : listing.logs) {
      const auto [at, is_first] = selected.emplace(one.tp, &one);
      if (is_first) continue;
      const bool wins = rank_of(d, one, image, self) > rank_of(d, *at->second, image, self);
      (wins ? std::exchange(at->second, &one) : &one)->is_retired = true;
    }
  }
}

result<directory_changes> export_changes(log::disk& d, directory_listing& listing, const metadata::image& image) {
  for (auto& one : listing.logs) {
    if (one.is_retired || one.files.side_files.empty()) continue;
    const auto offsets = log::apply_side_files(d, one.path, one.offsets);
    if (!offsets) return offsets.error();
    one.offsets = *offsets;
  }
  auto out = changes_for(d, listing);
  for (const auto& one : listing.logs) {
    if (one.is_retired) {
      out.retired.push_back(one.name);
      continue;
    }
    for (const auto& name : one.files.side_files) out.retired.push_back(one.name + '/' + name);
    if (one.topic_id) continue;
    // Kafka treats a log without this file as stray, and fails on a torn one.
    const auto name = one.name + "/partition.metadata";
    if (const auto* topic = topic_of(one, image)) {
      out.written.push_back({name, log::encode_partition_metadata(topic->id())});
    } else if (one.files.has_metadata) {
      out.retired.push_back(name);
    }
  }
  return out;
}

struct export_check {
  std::vector<std::string> unused;
  std::vector<std::string> moving;
  std::vector<std::string> foreign;
  severity foreign_level = severity::warning;  // Kafka does not list a directory that has only the metadata log

  // Kafka fails to start if it cannot parse a directory's name, which includes the shortened names of long topics.
  void add(const directory_listing& listing, directory_changes& changes) {
    for (const auto& one : listing.logs) {
      if (one.is_retired) unused.push_back(one.path);
    }
    for (const auto& name : listing.subdirectories) {
      const auto path = listing.path + '/' + name;
      if (log::parse_orphan_directory_name(name)) {
        unused.push_back(path);
      } else if (log::is_future_directory_name(name)) {
        moving.push_back(path);
      } else if (!name.ends_with("-delete")) {
        if (name.ends_with("-stray") || name == "remote-log-index-cache") continue;
        foreign.push_back(path);
        if (!listing.logs.empty()) foreign_level = severity::blocker;
        continue;
      }
      changes.retired.push_back(name);
    }
  }

  findings report() const {
    findings out;
    report_paths(
        out,
        {foreign_level, "foreign_directories", "A Kafka broker does not start with other subdirectories in log.dirs",
         "Move them out of the data directory"},
        foreign);
    report_paths(
        out,
        {severity::warning, "orphaned_logs", "Quarantined logs and stale copies are moved into the migration backup",
         "Copy the records that you need before you remove the backup"},
        unused);
    report_paths(out,
                 {severity::warning, "directory_moves", "Moves between data directories are canceled",
                  "Start them again with kafka-reassign-partitions"},
                 moving);
    return out;
  }
};

// Returns whether the log has lost records.
result<bool> recover_log(log::disk& d, const listed_log& one, const metadata::image& image, timestamp_ms now,
                         log::recovered_journal& journal) {
  const auto* topic = topic_of(one, image);
  if (topic == nullptr || one.files.segments.empty()) return false;
  auto config = std::make_shared<log::log_config>();
  static_cast<topic_config&>(*config) =
      effective_topic_config({&image.configs(metadata::config_resource::topic, topic->name())});
  config->producer_id_expiration_ms = log::log_config::unlimited;  // Kafka applies its own setting
  config->remote_generation = image.remote_generation_of(topic->id()).value();
  const auto* remote = image.find_remote_log(topic->id(), one.tp.partition);
  log::recovery_report report;
  auto opened = log::partition_log::open(d,
                                         {.directory = one.path,
                                          .topic_id = topic->id(),
                                          .partition = one.tp.partition,
                                          .config = std::move(config),
                                          .recovery_point = one.offsets.recovery_point,
                                          .log_start_offset = one.offsets.log_start,
                                          .cleaned_to = one.offsets.cleaned_to,
                                          .now = now,
                                          .must_exist = true,
                                          .has_remote_records = remote != nullptr && !remote->ranges.empty(),
                                          .journal = &journal},
                                         &report);
  if (!opened) return opened.error();
  if (auto repaired = (*opened)->repair_now(); !repaired) return repaired.error();
  if (auto closed = (*opened)->close(true); !closed) return closed.error();
  journal.release(log::journal_id_of(**opened));
  return report.damaged_below_recovery_point || !report.quarantined.empty() ||
         (*opened)->log_end_offset() < one.offsets.high_watermark;
}

result<void> rewind_snapshots(log::disk& d, timestamp_ms active_since, directory_changes& changes) {
  auto listing = list_for_export(d, changes.directory);
  if (!listing) return listing.error();
  std::set<std::string> skipped(changes.retired.begin(), changes.retired.end());
  // Kafka recovers a marker segment, and then loads the snapshot that it took at the log end.
  for (const auto& file : changes.written) {
    if (file.name.ends_with(".log")) skipped.insert(log::parent_directory(file.name));
  }
  std::vector<log::snapshot_rewind> rewinds(listing->logs.size());
  auto planned = for_each_log(d, *listing, [&](listed_log& one, std::size_t i) -> result<void> {
    if (skipped.contains(one.name)) return {};
    const auto offsets = log::apply_side_files(d, one.path, one.offsets);
    if (!offsets) return offsets.error();
    auto rewind = log::plan_snapshot_rewind(d, one.path, *offsets, active_since);
    if (!rewind && rewind.error().code != errc::corrupt) return rewind.error();
    if (rewind) rewinds[i] = std::move(*rewind);
    return {};
  });
  for (std::size_t i = 0; planned && i < rewinds.size(); ++i) {
    const auto prefix = listing->logs[i].name + '/';
    for (const auto& name : rewinds[i].removed) changes.retired.push_back(prefix + name);
    if (!rewinds[i].added.empty())
      changes.written.push_back({prefix + rewinds[i].added, std::string(as_text(rewinds[i].content))});
  }
  return planned;
}

}  // namespace
}  // namespace partitions

result<partition_plan> plan_partition_export(log::disk& d, const std::vector<std::string>& directories,
                                             const metadata::image& image, broker_id self) {
  std::vector<partitions::directory_listing> listings;
  for (const auto& path : directories) {
    auto listing = partitions::list_for_export(d, path);
    if (!listing) return listing.error();
    listings.push_back(std::move(*listing));
  }
  partitions::retire_duplicates(d, listings, image, self);
  partition_plan plan;
  partitions::export_check check;
  for (auto& listing : listings) {
    auto changes = partitions::export_changes(d, listing, image);
    if (!changes) return changes.error();
    check.add(listing, *changes);
    plan.changes.push_back(std::move(*changes));
    plan.partitions += std::ranges::count(listing.logs, false, &partitions::listed_log::is_retired);
  }
  plan.found = check.report();
  return plan;
}

result<findings> recover_partitions(log::disk& d, const std::vector<std::string>& directories,
                                    const metadata::image& image, timestamp_ms now) {
  std::vector<std::string> incomplete;
  for (const auto& path : directories) {
    auto listing = partitions::list_for_export(d, path);
    if (!listing) return listing.error();
    if (listing->logs.empty()) continue;
    log::recovered_journal journal(d, path);
    if (auto loaded = journal.load(listing->is_clean); !loaded) return loaded.error();
    std::vector<std::string> lost(listing->logs.size());
    auto recovered =
        partitions::for_each_log(d, *listing, [&](partitions::listed_log& one, std::size_t i) -> result<void> {
          if (listing->is_clean && !one.files.has_failed_sync) return {};
          const auto has_lost = partitions::recover_log(d, one, image, now, journal);
          if (!has_lost) return has_lost.error();
          if (*has_lost) lost[i] = one.path;
          return {};
        });
    if (!recovered) return recovered.error();
    if (auto closed = journal.close(); !closed) return closed.error();
    std::erase(lost, std::string());
    incomplete.insert(incomplete.end(), lost.begin(), lost.end());
  }
  findings out;
  partitions::report_paths(out,
                           {severity::warning, "lost_records", "Replicas lost records in an unclean shutdown",
                            "To restore them from other replicas, undo the export, start Jackdaw, wait until they are "
                            "in sync and export again"},
                           incomplete);
  return out;
}

result<void> add_snapshot_rewinds(log::disk& d, timestamp_ms now, std::vector<directory_changes>& changes) {
  constexpr std::int64_t retry_window_ms = 3'600'000;  // far above the clients' default delivery timeouts
  for (auto& one : changes) {
    if (auto added = partitions::rewind_snapshots(d, subtract_ms(now, retry_window_ms), one); !added) return added;
  }
  return {};
}

}  // namespace jackdaw::migration
