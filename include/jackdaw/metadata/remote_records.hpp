// The metadata records of tiered storage.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/metadata/remote_log.hpp"

namespace jackdaw::metadata {

struct remote_root_added {
  std::string root;
  std::int64_t recovery_generation = 0;  // of the Raft term that added it
  bool operator==(const remote_root_added&) const = default;
};

// Accompanies each change of remote.storage.enable. A new generation drops the topic's remote logs.
struct remote_topic_changed {
  uuid topic;
  remote_generation generation{0};
  bool is_tiered = true;
  bool operator==(const remote_topic_changed&) const = default;
};

// Each of `ranges` replaces the ranges that it covers, or is appended. Ranges that end at or below `start` are dropped.
// A snapshot has one record for each remote log, with all of its ranges.
struct remote_log_changed {
  uuid topic;
  partition_id partition;
  offset start{0};
  offset deleted_to{0};
  std::int64_t expired_bytes = 0;
  std::int32_t expired_segments = 0;
  std::vector<remote_range> ranges{};
  std::int64_t searched_generation = 0;
  bool operator==(const remote_log_changed&) const = default;
};

// A generation of a topic whose objects have yet to be deleted.
struct remote_deletion {
  uuid topic;
  remote_generation generation{0};
  auto operator<=>(const remote_deletion&) const noexcept = default;
};

struct remote_deletion_changed {
  uuid topic;
  remote_generation generation{0};
  std::string topic_name{};  // for messages
  bool is_pending = true;
  bool operator==(const remote_deletion_changed&) const = default;
};

// The cluster's latest claim to its root (tier/ownership.hpp). A new root starts without one.
struct remote_claim {
  std::int64_t sequence = 0;  // 0: none
  std::int64_t token = 0;     // random, so that a copy of the cluster makes a different claim
  broker_id holder{};         // renews the claim, and is the maintenance broker
  std::int32_t interval_ms = 0;
  bool owns_inherited = false;            // the cluster has taken over all earlier roots
  std::vector<std::int64_t> addresses{};  // address_digests() of all brokers
  // The last restart of the whole cluster that may have been the start of a copy (tier/restart_grace.hpp). 0: none.
  std::int64_t restarted_from = 0;    // the sequence number that was found when the grace period began
  std::int64_t since_restart_ms = 0;  // how long the cluster has run since the last restart
  std::int64_t restart_token = 0;     // random; also changes with a restart during the grace period
  bool operator==(const remote_claim&) const = default;
};

// Records that a restore found in the bucket, and that the partition's leader must load into its local log.
struct restored_tail {
  offset end{0};      // a local log that reaches this offset has them
  std::string key{};  // of a tier::tail_plan
  bool operator==(const restored_tail&) const = default;
};

// An empty key removes the tail.
struct restored_tail_changed {
  uuid topic;
  partition_id partition;
  restored_tail tail{};
  bool operator==(const restored_tail_changed&) const = default;
};

}  // namespace jackdaw::metadata
