// Finds the obstacles to an import in what a running Kafka cluster reports through its admin APIs. Pure.
#pragma once

#include <map>
#include <optional>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/migration/findings.hpp"

namespace jackdaw::migration {

// A value is empty if Kafka hides it.
using described_values = std::map<std::string, std::optional<std::string>>;

struct running_directory {
  std::string path;
  bool is_offline = false;
  std::int64_t usable_bytes = -1;  // -1: unknown
  bool has_future_replicas = false;
};

// A voter, a running broker, or a broker with replicas.
struct running_node {
  bool is_offline = false;
  std::optional<described_values> static_values;  // empty if they could not be read
  config_map dynamic_values;
  std::optional<broker_config> file;  // what Jackdaw will start with, if the operator supplied it
  std::vector<running_directory> directories;
  std::int64_t internal_topic_bytes = 0;
};

struct running_topic {
  config_map settings;
  bool has_offline_partitions = false;
  bool is_under_replicated = false;
  bool has_hanging_transactions = false;
};

struct running_cluster {
  bool is_jackdaw = false;
  bool has_cidr_acls = false;
  bool has_invalid_quotas = false;               // zero or negative
  std::map<std::string, std::int16_t> features;  // finalized levels
  std::map<broker_id, running_node> nodes;
  std::map<std::string, running_topic> topics;
};

// `overrides` are KEY=VALUE, and apply to the nodes without a file.
findings check_running_cluster(const running_cluster& cluster, const std::vector<std::string>& overrides);

}  // namespace jackdaw::migration
