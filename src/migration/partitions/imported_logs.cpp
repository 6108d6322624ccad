// Reads the end offsets and the highest leader epochs of the logs that Kafka left.
#include "directory_listing.hpp"
#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/migration/log_scan.hpp"

namespace jackdaw::migration {
namespace partitions {
namespace {

// The partition's next epochs must fit above it.
constexpr leader_epoch importable_epoch_max{1 << 30};

// After an unclean shutdown, only a recovery finds the end, and reading the log twice would extend the downtime.
result<log::imported_end> kafka_end_of(log::disk& d, const listed_log& one, bool is_clean) {
  if (!is_clean) return log::imported_end{one.files.segments.back(), false};
  const auto end = find_log_end(d, one.path);
  if (!end) return end.error();
  return log::imported_end{end->end_offset, true};
}

result<leader_epoch> inspect_kafka_log(log::disk& d, listed_log& one, bool is_clean) {
  if (auto listed = survey_log(d, one); !listed) return listed.error();
  if (one.files.segments.empty()) return leader_epoch{-1};
  if (const auto end = kafka_end_of(d, one, is_clean); !end) return end.error();
  auto highest = log::find_highest_epoch(d, one.path, one.files.segments, one.offsets.log_start);
  if (highest && *highest > importable_epoch_max)
    return fail(errc::corrupt, one.path + " has the invalid leader epoch " + std::to_string(highest->value()));
  return highest;
}

}  // namespace
}  // namespace partitions

result<std::vector<logged_epoch>> inspect_partition_logs(log::disk& d, const std::vector<std::string>& directories,
                                                         findings& found) {
  std::vector<logged_epoch> epochs;
  std::vector<std::string> corrupt;
  for (const auto& path : directories) {
    auto listing = partitions::list_data_directory(d, path);
    if (!listing) return listing.error();
    if (auto read = partitions::read_checkpoints(d, *listing); !read) return read.error();
    auto& logs = listing->logs;
    std::vector<result<leader_epoch>> highest(logs.size(), leader_epoch{-1});
    d.do_together(logs.size(),
                  [&](std::size_t i) { highest[i] = partitions::inspect_kafka_log(d, logs[i], listing->is_clean); });
    for (std::size_t i = 0; i < logs.size(); ++i) {
      if (highest[i]) {
        epochs.push_back({logs[i].tp.topic, logs[i].tp.partition, *highest[i]});
      } else if (const auto& why = highest[i].error(); why.code == errc::corrupt) {
        corrupt.push_back(why.detail.substr(0, why.detail.find(". After a crash")));
      } else {
        return why;
      }
    }
  }
  partitions::report_paths(found,
                           {severity::blocker, "corrupt_partition", "Logs are corrupt",
                            "Restore them from a copy of the data directory. If another replica is in sync, move "
                            "these partition directories out of log.dirs instead, and run Kafka until it has "
                            "replicated them again"},
                           corrupt);
  return epochs;
}

result<void> add_imported_ends(log::disk& d, directory_changes& changes) {
  auto listing = partitions::list_data_directory(d, changes.directory);
  if (!listing) return listing.error();
  if (auto read = partitions::read_checkpoints(d, *listing); !read) return read;
  std::vector<std::string> ends(listing->logs.size());
  auto read = partitions::for_each_log(d, *listing, [&](partitions::listed_log& one, std::size_t i) -> result<void> {
    if (auto listed = partitions::survey_log(d, one); !listed || one.files.segments.empty()) return listed;
    const auto end = partitions::kafka_end_of(d, one, listing->is_clean);
    if (!end) return end.error();
    if (end->is_exact && end->end == offset{0}) return {};  // an empty log has nothing to lose
    const auto decrease = log::find_epoch_decrease(d, one.path, one.files.segments, one.offsets.log_start);
    if (!decrease) return decrease.error();
    ends[i] = end->encode() + (*decrease ? (*decrease)->line() : std::string());
    return {};
  });
  if (!read) return read;
  for (std::size_t i = 0; i < ends.size(); ++i) {
    if (ends[i].empty()) continue;
    changes.written.push_back({listing->logs[i].name + '/' + log::imported_end_name, std::move(ends[i])});
  }
  return {};
}

}  // namespace jackdaw::migration
