// The stateless parts of self-healing: the facts about the cluster, and the calls of the planner.
#pragma once

#include "jackdaw/controller/self_healing.hpp"

namespace jackdaw::controller {

using replicas_by_broker = std::map<broker_id, std::set<partition_name>>;

struct healing_survey {
  // The brokers that have replicas but are not active, each with the highest replication factor among its partitions.
  std::map<broker_id, std::size_t> offline;
  // The replicas of active brokers that are outside the ISR, and either are offline or have a leader to fetch from.
  replicas_by_broker out_of_sync;
  std::vector<partition_name> moving;  // with `is_balancing`
  bool has_manual_reassignment = false;
};

healing_survey survey_for_healing(const metadata::image& image, const broker_epoch_map& active);

// The inputs of one step.
struct healer::round {
  const metadata::image& image;
  const broker_config& config;
  const disk_samples& samples;
  time_point now;
  healing_settings settings;
  healing_step step{};
  healing_survey survey{};
  replicas_by_broker failed{};  // of active brokers
  bool has_fresh_samples = false;
};

struct healing_request {
  const metadata::image& image;
  const broker_config& config;
  const disk_samples& samples;
  const healing_settings& settings;
  const std::map<partition_name, time_point>& resting;
  const replicas_by_broker& failed;  // in addition to all replicas of offline brokers
};

struct healing_plan {
  std::vector<healing_action> actions;  // any subset can run concurrently
  std::string obstacle;
};

// Replaces the failed replicas of one broker.
healing_plan plan_rebuild(const healing_request& request, broker_id source, const std::string& reason);
healing_plan plan_relief(const healing_request& request, const std::map<replica_location, std::int64_t>& full_disks);

// The used bytes of the directory's volume that belong to none of the broker's replicas.
std::int64_t bytes_outside_replicas(const disk_samples& samples, broker_id broker,
                                    const jackdaw::placement::plan_directory& directory);
// Null if the partition does not exist.
const metadata::partition_state* find_named_partition(const metadata::image& image, const partition_name& name);
std::string full_disk_reason(const replica_location& disk);

}  // namespace jackdaw::controller
