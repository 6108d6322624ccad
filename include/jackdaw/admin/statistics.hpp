// Sizes, rates and lag of the topics and groups that the caller may describe. Brokers aggregate them, so responses do
// not grow with the partition count. Outside a node, the client must have the cluster's metadata.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/admin/nodes.hpp"
#include "jackdaw/admin/partition_health.hpp"
#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

struct statistics_query {
  bool topics = false;   // fills statistics::topics
  bool groups = false;   // fills statistics::groups
  bool health = false;   // fills statistics::degraded and cluster_summary::sick
  bool brokers = false;  // fills cluster_summary::versions and loads
  // Only this topic, and the groups that have offsets in it. With `topics`, also fills statistics::partitions.
  std::optional<std::string> topic = {};
  // Only this group. With `groups`, also fills statistics::offsets.
  std::optional<std::string> group = {};
  // A partition is stuck if records have waited this long while the group's offset did not change, unless its consumer
  // commits less often or is working through a backlog in other partitions. The default is twice
  // the commit interval of Kafka Connect.
  std::chrono::seconds stuck_after{120};
};

// Per second, over the last 10 to 20 seconds.
struct traffic_rates {
  double bytes_in = 0;
  double bytes_out = 0;
  double records_in = 0;
  double records_out = 0;

  template <class Rates>
  void add(const Rates& more, double weight = 1) noexcept {
    bytes_in += more.bytes_in * weight;
    bytes_out += more.bytes_out * weight;
    records_in += more.records_in * weight;
    records_out += more.records_out * weight;
  }
};

struct consumer_lag {
  std::int64_t records = 0;  // the sum over partitions and groups
  double seconds = 0;        // the age of the oldest unconsumed record
  std::int32_t stuck_partitions = 0;
};

struct topic_usage {
  std::int64_t size_bytes = 0;  // of the leader replicas
  std::int64_t records = 0;     // offsets between the log start and the high watermark
  traffic_rates rates;
  std::optional<consumer_lag> lag = consumer_lag{};  // unknown if a leader could not get the committed offsets
  double open_transaction_seconds = 0;               // the age of the oldest open transaction
  std::optional<std::int64_t> remote_bytes = {};     // only of a tiered topic
};

struct topic_statistics {
  std::string name;
  uuid id;
  bool is_internal = false;
  std::int32_t partitions = 0;
  std::int32_t replication_factor = 0;
  std::int32_t under_replicated = 0;  // excludes offline partitions
  std::int32_t offline = 0;
  std::int32_t groups = 0;                // that have offsets in the topic
  std::optional<topic_usage> usage = {};  // unknown unless the leaders of all partitions responded
};

struct group_statistics {
  std::string name;
  std::string type;  // "classic", "consumer", "share" or "streams"
  std::string protocol_type;
  std::optional<std::string> state;  // unknown without an active controller
  std::int32_t members = 0;
  std::int32_t topics = 0;               // in which the group has offsets
  std::optional<consumer_lag> lag = {};  // unknown unless the leaders of all its partitions responded
  double backlog_seconds = 0;            // the maximum of its offsets
};

struct partition_statistics {
  partition_id id;
  std::int64_t size_bytes = 0;
  offset log_start;
  offset high_watermark;
  consumer_lag lag;
  std::optional<std::int64_t> remote_bytes = {};
};

struct offset_statistics {
  std::string topic;
  partition_id partition;
  offset committed;  // of a share group: its start offset
  offset high_watermark;
  consumer_lag lag;
  double stalled_seconds = 0;  // how long records have waited while the offset did not change
  // How long records had waited when the group last made progress here; 0 unless that progress is recent.
  double backlog_seconds = 0;
};

// Partitions that have the same problem as `example`.
struct degraded_partitions {
  partition_state example;
  std::int64_t count = 0;
  std::vector<std::string> other_topics = {};  // up to four
};

struct cluster_summary {
  std::string id;
  broker_id controller;  // -1: this node knows no active controller
  std::set<broker_id> up;
  std::set<broker_id> down;                        // fenced
  std::set<broker_id> unresponsive;                // a subset of `up`
  bool may_describe = false;                       // the caller has DESCRIBE on the cluster
  std::map<broker_id, std::string> versions = {};  // the release of each broker that responded
  std::map<broker_id, broker_load> loads = {};
  sick_brokers sick = {};
  // Topics or groups may be omitted: by ACLs, by the query, or because the broker does not report it (0.5.0). Only with
  // `may_describe`.
  bool has_hidden_resources = false;
};

// All lists are sorted. A resource that does not exist, or that the caller may not describe, is absent.
struct statistics {
  cluster_summary cluster;
  std::vector<topic_statistics> topics;
  std::vector<group_statistics> groups;
  // These two lack the partitions whose leader did not respond.
  std::vector<partition_statistics> partitions;
  std::vector<offset_statistics> offsets;
  std::vector<degraded_partitions> degraded;
};

// Sends one request to this node, then one to each broker concurrently. Works without a quorum.
statistics read_statistics(net::client& client, const statistics_query& query, omissions& omitted);
// Queries the brokers that have responded. Finds nothing without DESCRIBE on the cluster.
sick_brokers read_sick_brokers(net::client& client, const cluster_summary& cluster, omissions& omitted);

}  // namespace jackdaw::admin
