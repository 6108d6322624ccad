// What a fetch requests: its session remembers it, and the owners of its partitions read by it.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::broker {

// One partition of a fetch.
struct fetch_target {
  uuid topic_id;  // zero while the client fetches by a name that no topic has
  partition_id partition;
  leader_epoch current_leader_epoch;
  leader_epoch last_fetched_epoch;
  std::int32_t max_bytes = 0;
  offset fetch_offset;
  offset log_start{-1};          // of the follower's own log
  std::int64_t fetch_id = 0;     // orders a follower's positions; 0 if it has sent none
  offset stored_end{INT64_MAX};  // the follower does not acknowledge the records from here on yet
  bool is_ahead = false;         // the leader has chosen the fetch offset, so it acknowledges nothing

  bool operator==(const fetch_target&) const = default;
};

// Identifies a fetch session or a share fetch for the owners of its partitions. One counter numbers both.
struct fetch_key {
  shard_id home;
  std::uint64_t fetch_id = 0;
  auto operator<=>(const fetch_key&) const noexcept = default;
};

// Identifies a partition within its session. A session never reuses one.
using session_slot = std::uint64_t;

// A replica sees uncommitted records, and its fetch offset acknowledges the earlier ones.
struct reader_identity {
  broker_id replica{-1};   // negative: a client; -2: a debugging client, which reads any replica up to the log's end
  broker_epoch epoch{-1};  // of the replica's registration; -1: the request has none

  bool is_replica() const noexcept { return replica.value() >= 0; }
  bool sees_all() const noexcept { return replica != broker_id{-1}; }
  bool operator==(const reader_identity&) const = default;
};

// How much of a slice its reader uses, which tells the remote cache when it can evict a chunk.
enum class read_pattern : std::uint8_t {
  whole,    // a consumer
  partial,  // a share group, which reads the rest again
  sample,   // the console, which rarely continues
};

// Which batches without records a reader gets (log/empty_batches.hpp).
enum class empty_batch_policy : std::uint8_t {
  all,             // replicas and cluster links take producer states and leader epochs from them
  at_end,          // a generated one, which takes the consumer to the end offset if no record is left before it
  at_end_delayed,  // the same, but it does not count for min.bytes
  none,            // the consumer stays before the empty batches until a record follows them
};

// What all partitions of a reader have in common.
struct read_terms {
  fetch_key watcher;
  reader_identity reader;
  bool read_committed = false;
  read_pattern pattern = read_pattern::whole;
  empty_batch_policy empty_batches = empty_batch_policy::all;
  bool only_from_leader = true;  // replicas, and clients that cannot read from followers
  bool is_session = false;       // each partition that is read to its end keeps a cursor
  std::int64_t min_bytes = 1;    // a cursor reports new records until it has counted so many bytes
  std::uint32_t version = 0;     // counts the changes within a session
  std::string client_rack;       // empty: the client needs no preferred replica

  // Whether cursors hand over new records instead of reporting them.
  bool pushes() const noexcept { return is_session && min_bytes <= 1; }
  bool skips_empty_batches() const noexcept { return empty_batches != empty_batch_policy::all; }
  bool operator==(const read_terms&) const = default;
};

}  // namespace jackdaw::broker
