// Replica sizes, free space and produce rates, as the planner needs them. DescribeLogDirs is the only source, so this
// works with Kafka too. It reports only the local bytes of a tiered topic.
#pragma once

#include "jackdaw/admin/data_directories.hpp"
#include "jackdaw/admin/reassignments.hpp"

namespace jackdaw::admin {

inline constexpr std::int32_t default_disk_limit_percent = 85;
// No stage starts if it would take a volume above this usage. It is higher than the limit of plans, because disks grow
// while a plan runs.
inline constexpr std::int32_t stage_disk_limit_percent = 95;

// A broker or replica without an entry is unknown. Copies in progress count as if they had completed.
struct disk_survey {
  std::map<broker_id, std::vector<placement::plan_directory>> directories{};
  std::map<topic_partition, std::vector<placement::plan_log>> logs{};
  std::vector<std::string> warnings{};

  // The size of the largest replica.
  std::optional<std::int64_t> size_of(const topic_partition& partition) const;
  void add_to(std::vector<plan_broker>& brokers, std::vector<plan_partition>& partitions) const;
  // Subtracts from the directory's volume, or from all volumes of the broker if the directory is unknown.
  void reserve(broker_id broker, const std::string& directory, std::int64_t bytes);
};

disk_survey make_disk_survey(const directories_by_broker& reported, const std::vector<ongoing_move>& ongoing);
// Reads all partitions if `partitions` is empty. A broker that does not respond or denies the request causes a warning.
disk_survey survey_disks(net::client& client, std::optional<std::set<topic_partition>> partitions);

std::set<topic_partition> partitions_of(const std::vector<partition_move>& moves);

// Gives each added replica without a log directory the one with the most free space, if its broker has several.
void choose_directories(disk_survey disks, std::vector<partition_move>& moves);
// Describes the first volume that would exceed the limit if all moves ran concurrently. An added replica without a log
// directory must fit on every volume of its broker.
std::optional<std::string> find_space_problem(disk_survey disks, const std::vector<partition_move>& moves,
                                              std::int32_t limit_percent = stage_disk_limit_percent);

// Bytes per second, from the growth of the logs during one second. Lacks the partitions that did not grow.
using produce_rates = std::map<topic_partition, std::int64_t>;
produce_rates measure_produce_rates(net::client& client, const std::optional<std::set<topic_partition>>& partitions);
// Warns of copies that cannot catch up. A throttle of 0 means none.
std::vector<std::string> throttle_warnings(net::client& client, const std::vector<partition_move>& moves,
                                           std::uint64_t bytes_per_second);

}  // namespace jackdaw::admin
