// Disk usage and replica sizes, as the active controller last collected them. They are never stored.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/placement/planner.hpp"

namespace jackdaw::protocol {
struct describe_log_dirs_response;
}

namespace jackdaw::controller {

using partition_name = std::pair<std::string, partition_id>;
using broker_epoch_map = std::map<broker_id, broker_epoch>;

// The brokers that are neither fenced nor shutting down.
broker_epoch_map active_broker_epochs(const metadata::image& image);

struct broker_sample {
  std::vector<jackdaw::placement::plan_directory> directories;
  std::map<partition_name, jackdaw::placement::plan_log> logs;
};

broker_sample sample_of(broker_id broker, const protocol::describe_log_dirs_response& response);

// False if the usage is unknown.
bool is_usage_above(const jackdaw::placement::plan_directory& directory, std::int32_t percent);

struct disk_samples {
  time_point requested_at{};
  broker_epoch_map requested_from;
  std::map<broker_id, broker_sample> brokers;  // only the brokers that responded
  std::set<broker_id> unauthorized{};          // the brokers that rejected the request for lack of permission

  // Both return null if the broker did not report it.
  const jackdaw::placement::plan_log* find_log(broker_id broker, const partition_name& name) const;
  const jackdaw::placement::plan_directory* find_directory(broker_id broker, const std::string& path) const;
  // The size of the largest replica that was reported.
  std::int64_t largest_replica(const partition_name& name, const metadata::broker_list& replicas) const;
};

// The bytes that fit on the broker's fullest disk below `percent`, after all its replicas in `image` have been copied.
// Nothing if the usage is unknown.
std::optional<std::int64_t> spare_bytes(const metadata::image& image, const disk_samples& samples, broker_id broker,
                                        std::int32_t percent);

}  // namespace jackdaw::controller
