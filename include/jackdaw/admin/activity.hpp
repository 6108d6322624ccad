// Samples of broker activity, log end offsets and committed offsets. They work with any Kafka cluster.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/requests.hpp"
#include "jackdaw/admin/sick_brokers.hpp"
#include "jackdaw/admin/usage.hpp"
#include "jackdaw/base/corrupt_replica.hpp"
#include "jackdaw/base/disk_problem.hpp"
#include "jackdaw/base/store_problems.hpp"
#include "jackdaw/base/unready_leader.hpp"

namespace jackdaw::admin {

// What a broker tells of itself, since its start: a Jackdaw does, others don't.
struct broker_activity {
  struct budget {
    std::string kind;
    std::int64_t used_bytes = 0;
    std::int64_t limit_bytes = 0;
    std::int64_t refused = 0;
  };
  struct slow_request {
    std::int64_t began_ms = 0;  // since 1970
    std::int64_t took_us = 0;
    std::int16_t api_key = 0;
    std::int16_t api_version = 0;
    std::string client_id;
    std::string peer_address;
    std::int64_t request_bytes = 0;
    std::int64_t answer_bytes = 0;
  };

  std::int64_t at_ms = 0;  // of the same clock as the look's
  std::int64_t connections = 0;
  std::int64_t accepted = 0;
  std::int64_t received_bytes = 0;
  std::int64_t sent_bytes = 0;
  std::map<std::int16_t, std::int64_t> answered;  // requests, by api key
  std::vector<budget> memory;
  std::vector<slow_request> slowest;
  std::map<std::string, std::int64_t> certificates;  // by listener: when it ends, in ms since 1970
  store_problems store;
  std::optional<delayed_uploads> delayed;     // unknown in 0.5.0, and while a shard is stalled
  std::set<std::string> confirmed_listeners;  // a client has used their advertised address
  std::vector<corrupt_replica> corrupt;
  std::vector<unready_leader> unready_leaders;
  std::int32_t pauses = 0;  // of at least a second, in the last 5 minutes
  std::int64_t longest_pause_ms = 0;
  std::vector<disk_problem> disks;
  sick_brokers sick;
  std::int64_t file_descriptor_limit = 0;             // 0: not reported
  std::map<std::string, std::string> file_systems;    // by data directory; an empty type is unknown
  std::vector<std::string> unsigned_token_listeners;  // with OAUTHBEARER, but without signing keys
};

// One look. Times are milliseconds of any steady clock.
struct top_sample {
  struct partition {
    std::int64_t end = 0;
    broker_id leader;
  };
  struct group {
    std::string state;
    std::map<topic_partition, offset> committed;
  };
  struct broker {
    broker_id id;
    std::string address;
    bool is_controller = false;
    std::optional<broker_activity> activity{};
  };

  std::int64_t at_ms = 0;
  std::string cluster_id;
  std::vector<broker> brokers;
  std::int64_t under_replicated = 0;
  std::int64_t without_leader = 0;
  std::map<topic_partition, partition> partitions;
  std::map<std::string, group> groups;
  cluster_usage usage;
  bool has_topic_filter = false;
};

// Lacks the brokers that do not support the request, or deny it.
std::map<broker_id, broker_activity> read_activity(net::client& client, const std::vector<broker_id>& brokers,
                                                   omissions& omitted);
sick_brokers sick_brokers_in(const std::map<broker_id, broker_activity>& activities);

struct sample_scope {
  partition_selection partitions;
  std::vector<std::string> groups;  // empty: all
  bool internal = false;
};
top_sample sample_cluster(coordinators& directory, const sample_scope& scope);

}  // namespace jackdaw::admin
