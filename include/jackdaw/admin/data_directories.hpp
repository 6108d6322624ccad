// The data directories of brokers, and the replicas in them.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

struct stored_replica {
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t size_bytes = 0;
  std::int64_t offset_lag = 0;
  bool is_future = false;
  std::optional<std::int64_t> remote_bytes = {};  // of the partition, if it is tiered
};

struct data_directory {
  std::int32_t broker = 0;
  std::string path;
  protocol::error_code error = protocol::error_code::none;
  std::int64_t total_bytes = -1;  // of its volume; -1: the broker is too old to say
  std::int64_t usable_bytes = -1;
  std::vector<stored_replica> replicas;
  bool is_cordoned = false;
  std::string block_device = {};  // empty: unknown

  std::int64_t size_bytes() const;
};

// Those that are named, which must exist; all that serve if none is.
std::vector<broker_id> brokers_to_ask(net::client& client, const std::vector<std::int32_t>& wanted);
// With all replicas where `partitions` is nothing. The client must know the broker.
std::vector<data_directory> directories_of_broker(net::client& client, broker_id broker,
                                                  const std::optional<std::set<topic_partition>>& partitions);
// The same for several brokers, concurrently.
using directories_by_broker = std::map<broker_id, outcome<std::vector<data_directory>>>;
directories_by_broker read_directories(net::client& client, const std::set<broker_id>& brokers,
                                       const std::optional<std::set<topic_partition>>& partitions);
// With the selected replicas.
std::vector<data_directory> directories_of_brokers(net::client& client, const std::vector<broker_id>& brokers,
                                                   const partition_selection& selection);

}  // namespace jackdaw::admin
