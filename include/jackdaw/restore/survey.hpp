// Compares a snapshot with the bucket to find each partition's restore point. Reads listings, manifests and indexes,
// but no records, and writes nothing.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/metadata/image.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::restore {

struct offset_span {
  offset base;
  offset end;
  bool operator==(const offset_span&) const = default;
};

struct restore_point {
  metadata::remote_log log;
  // Uploaded offsets whose objects are missing or corrupt. Those at the start may have expired after the snapshot. A
  // span between the log's start and end stays in the log, so that consumers fail there instead of skipping it.
  std::vector<offset_span> missing;
  leader_epoch highest_epoch;  // of any upload, committed or not
};

// Objects of a topic, generation or partition that the snapshot does not contain.
struct unknown_objects {
  std::string topic_name;  // empty if no index is readable
  std::uint64_t size_bytes = 0;
};

struct survey {
  std::map<std::pair<uuid, partition_id>, restore_point> partitions;  // all that are tiered
  std::map<uuid, unknown_objects> unknown;
};

// Calls `job` with each number below `count`, on any threads, and returns when all calls have returned.
using job_runner = std::function<void(std::size_t count, const std::function<void(std::size_t)>& job)>;

// Fails if the store does: an unreachable object is never treated as missing.
result<survey> survey_bucket(tier::object_store& store, const metadata::image& image, const job_runner& run);

}  // namespace jackdaw::restore
