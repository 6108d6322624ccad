// Imports __consumer_offsets, __transaction_state and __share_group_state. Each broker folds its replicas offline; the
// quorum leader converts one selected part per partition.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/migration/findings.hpp"
#include "jackdaw/migration/inventory.hpp"

namespace jackdaw::migration {

struct state_counts {
  std::size_t groups = 0;
  std::size_t offsets = 0;
  std::size_t transactional_ids = 0;
  std::size_t open_transactions = 0;  // ongoing or prepared
  std::size_t share_partitions = 0;
  state_counts& operator+=(const state_counts& other) noexcept;
  bool operator==(const state_counts&) const = default;
};

struct folded_partition {
  std::vector<std::byte> part;  // the live records, still in Kafka's format
  log_end end;
  state_counts counts;
  findings found;  // the messages don't name the partition, so that callers can drop duplicates
};

// Reads one partition directory of the internal topic `topic`. Every live record is decoded, so that problems are
// reported before anything is converted.
result<folded_partition> fold(log::disk& disk, std::string_view topic, const std::string& directory);

struct state_part {
  std::string topic;
  partition_id partition;
  bytes_view bytes;
};

struct converted_state {
  std::vector<metadata::record> records;  // for coordinator::group_table
  findings found;
  state_counts counts;
};

// `parts` has every partition of the internal topics in `image` once, in any order. Deterministic.
result<converted_state> convert_state(std::span<const state_part> parts, const metadata::image& image);

// The minimum Raft term of the imported log. The term is the coordinator epoch of transaction markers, and partitions
// reject an epoch below those that Kafka used.
raft_term first_term(const metadata::image& image);

}  // namespace jackdaw::migration
