// Transactions that are open in a partition, and whether somebody will end them (KIP-664).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::admin {

// As the partition's leader knows it.
struct open_transaction {
  std::string topic;
  partition_id partition;
  producer_id producer;
  std::int32_t producer_epoch = -1;
  std::int32_t coordinator_epoch = -1;  // of the last marker that the producer got there; -1: none
  offset start;                         // of its first record: readers of committed records wait there
  std::int64_t last_write_ms = -1;

  auto key() const { return std::pair(producer, start); }
};

// As its coordinator knows it.
struct coordinated_transaction {
  std::string transactional_id;
  producer_id producer;
  std::int32_t producer_epoch = -1;
  std::string state;  // "Ongoing", "PrepareCommit", ...
  std::int64_t started_ms = -1;
  std::int32_t timeout_ms = 0;
  std::map<std::string, std::vector<partition_id>> partitions;  // ascending

  bool is_open() const { return state == "Ongoing" || state.starts_with("Prepare"); }
  bool has(const std::string& topic, partition_id partition) const;
  // When the coordinator aborts it, if its producer doesn't end it before; nothing when the end is decided.
  std::optional<std::int64_t> times_out_ms() const;
};

// Nobody will end it: no coordinator has this partition in a transaction of that producer. `known` is what the
// coordinators know of the producer's transactional id; null: no id is that producer's.
bool is_hanging(const open_transaction& open, const coordinated_transaction* known);

}  // namespace jackdaw::admin
