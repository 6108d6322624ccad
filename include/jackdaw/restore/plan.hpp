// Derives a restored cluster's metadata from a snapshot and a survey of the bucket. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/restore/snapshots.hpp"
#include "jackdaw/restore/survey.hpp"

namespace jackdaw::restore {

// Restored records can contain the IDs of schemas that were registered after the snapshot.
inline constexpr std::int32_t skipped_schema_ids = 10'000;

struct moved_offset {
  std::string group;
  std::string topic;
  partition_id partition;
  offset from;
  offset to;
};

struct plan {
  std::vector<metadata::record> records;  // for make_seed()
  std::vector<broker_id> brokers;

  std::int64_t topics = 0;  // without internal topics
  std::set<std::string> groups;
  std::int64_t schema_versions = 0;
  std::set<std::string> empty_topics;             // not tiered
  std::set<std::string> reduced_topics;           // have fewer replicas than before
  std::set<std::string> static_retention_topics;  // tiered, and the metadata has no retention time
  std::vector<moved_offset> moved_offsets;
  std::vector<std::string> open_transactions;
  std::vector<std::string> omitted_configs;  // "broker 1: ssl.key.password"
  std::vector<std::string> paused_links;
};

// Without `brokers`, the original broker IDs are kept. A topic that had replicas on other brokers is assigned
// round-robin, in the given order.
result<plan> make_plan(const snapshot& source, const survey& bucket, std::vector<broker_id> brokers, timestamp_ms now);

}  // namespace jackdaw::restore
