// Checks the partitions that Kafka left, and adapts the files around them for Jackdaw.
#include <set>

#include "directory_listing.hpp"
#include "jackdaw/controller/topic_names.hpp"

namespace jackdaw::migration {
namespace partitions {
namespace {

result<directory_changes> import_changes(log::disk& d, directory_listing& listing) {
  if (auto read = read_checkpoints(d, listing); !read) return read.error();
  auto out = changes_for(d, listing);
  const auto identify = [&d](listed_log& one, std::size_t) {
    if (one.files.segments.size() > 1) one.topic_id = log::topic_id_of(d, one.path);
    return result<void>();
  };
  if (auto identified = for_each_log(d, listing, identify); !identified) return identified.error();
  std::string lines;
  for (const auto& one : listing.logs) {
    if (one.files.segments.size() > 1)
      lines += log::imported_log_line(one.name, one.topic_id.value_or(uuid{}), one.files.segments.back());
  }
  if (!lines.empty()) out.written.push_back({log::imported_logs_name, std::move(lines)});
  return out;
}

class import_check {
 public:
  result<void> add(log::disk& d, directory_listing& listing) {
    const auto survey = [&d](listed_log& one, std::size_t) { return survey_log(d, one); };
    if (auto surveyed = for_each_log(d, listing, survey); !surveyed) return surveyed;
    for (const auto& one : listing.logs) {
      if (!present_.insert(one.tp).second) duplicates_.push_back(one.path);
      if (one.files.has_metadata) continue;
      const auto has_records = log::has_stored_records(d, one.path, one.files.segments);
      if (!has_records) return has_records.error();
      if (*has_records) without_id_.push_back(one.path);
    }
    for (const auto& name : listing.subdirectories) {
      if (name.ends_with("-stray")) strays_.push_back(listing.path + '/' + name);
      const auto tp = log::parse_future_directory_name(name);
      if (tp && !controller::is_internal_topic(tp->topic)) futures_.emplace_back(*tp, listing.path + '/' + name);
    }
    return {};
  }

  findings report() const {
    std::vector<std::string> only_futures;
    for (const auto& [tp, path] : futures_) {
      if (!present_.contains(tp)) only_futures.push_back(path);
    }
    findings out;
    report_paths(
        out,
        {severity::blocker, "future_without_source", "Future replicas are this node's only copy of their partitions",
         "Check that log.dirs is complete, and start Kafka to finish the moves. If you do not need these "
         "directories, move them out of the data directory"},
        only_futures);
    report_paths(
        out,
        {severity::warning, "duplicate_partitions", "Partitions exist in more than one data directory",
         "Jackdaw uses the copy that the cluster metadata assigns, or else the longer one, and quarantines the other"},
        duplicates_);
    report_paths(out,
                 {severity::warning, "missing_topic_id", "Logs have records but no partition.metadata",
                  "Jackdaw matches them to topics by name. If one belongs to a deleted topic, move it out of the data "
                  "directory"},
                 without_id_);
    report_paths(out,
                 {severity::warning, "stray_partitions", "Stray logs are not imported",
                  "Jackdaw never deletes them. Remove them if you do not need their records"},
                 strays_);
    return out;
  }

 private:
  std::set<log::topic_partition> present_;
  std::vector<std::pair<log::topic_partition, std::string>> futures_;
  std::vector<std::string> duplicates_;
  std::vector<std::string> without_id_;
  std::vector<std::string> strays_;
};

}  // namespace
}  // namespace partitions

result<partition_plan> plan_partition_import(log::disk& d, const std::vector<std::string>& directories) {
  partition_plan plan;
  partitions::import_check check;
  for (const auto& path : directories) {
    auto listing = partitions::list_data_directory(d, path);
    if (!listing) return listing.error();
    if (auto added = check.add(d, *listing); !added) return added.error();
    auto changes = partitions::import_changes(d, *listing);
    if (!changes) return changes.error();
    plan.changes.push_back(std::move(*changes));
    plan.partitions += std::ssize(listing->logs);
  }
  plan.found = check.report();
  return plan;
}

result<std::vector<directory_changes>> partition_cutover_changes(log::disk& d,
                                                                 const std::vector<std::string>& directories) {
  std::vector<directory_changes> all;
  for (const auto& path : directories) {
    auto listing = partitions::list_data_directory(d, path);
    if (!listing) return listing.error();
    const auto survey = [&d](partitions::listed_log& one, std::size_t) { return partitions::survey_log(d, one); };
    if (auto surveyed = partitions::for_each_log(d, *listing, survey); !surveyed) return surveyed.error();
    auto changes = partitions::import_changes(d, *listing);
    if (!changes) return changes.error();
    all.push_back(std::move(*changes));
  }
  return all;
}

result<void> clear_lock_notes(log::disk& d, const std::vector<std::string>& directories) {
  for (const auto& directory : directories) {
    const auto path = directory + "/.lock";
    const auto size = d.file_size(path);
    if (!size && size.error().code != errc::not_found) return size.error();
    if (!size || *size == 0) continue;
    const auto emptied = d.open(path, log::open_mode::truncate);
    if (!emptied) return emptied.error();
    if (auto synced = (*emptied)->sync(); !synced) return synced;
  }
  return {};
}

}  // namespace jackdaw::migration
