// The lag of a mirror topic, and whether it can be promoted or failed back.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/link/requests.hpp"
#include "jackdaw/link/source_metadata.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::link {

// As the partition's leader reports it; -1 is unknown.
struct partition_progress {
  broker_id leader;
  offset high_watermark = no_offset;
  offset log_end = no_offset;
  offset last_stable = no_offset;
  offset source_end = no_offset;
  std::int64_t lag_ms = -1;
  std::int64_t idle_ms = -1;
  std::string error;
};
// By local topic ID and partition.
using mirror_progress = std::map<uuid, std::vector<partition_progress>>;

struct topic_lag {
  std::int64_t records = -1;
  std::int64_t ms = -1;
  std::int32_t unknown_partitions = 0;
  std::int32_t open_transactions = 0;  // partitions that have any
  std::string error;
};
topic_lag lag_of(std::span<const partition_progress> partitions);

// From ListOffsets; -1 is unknown.
struct source_offsets {
  offset start = no_offset;
  offset last_stable = no_offset;
  offset end = no_offset;
  bool operator==(const source_offsets&) const = default;
};

struct topic_verdict {
  topic_outcome outcome = topic_outcome::ready;
  std::string message{};
};

// Whether the mirror's state permits a promotion, or a failover.
topic_verdict state_verdict(const metadata::mirror_topic& mirror);
topic_verdict failover_verdict(const metadata::mirror_topic& mirror);
// Ready if every replica in sync has all of the source's records, and the source has received none for `quiet`.
topic_verdict promotion_verdict(std::span<const partition_progress> local, std::span<const source_offsets> source,
                                duration quiet);

// The source's ACLs for topics.
class topic_acls {
 public:
  explicit topic_acls(std::vector<metadata::acl> all);
  bool has_fence(std::string_view topic) const;
  bool has_any(std::string_view topic) const;

 private:
  bool has_resource(metadata::pattern_type pattern, std::string_view name) const;
  std::vector<metadata::acl> sorted_;
};
topic_verdict fence_verdict(const topic_acls& acls, std::string_view topic);

// What a Jackdaw source says about a topic that is, or was, its mirror.
struct source_origin {
  std::string_view cluster_id;
  uuid topic_id;
  metadata::mirror_state state = metadata::mirror_state::mirroring;
  leader_epoch promoted_epoch;
};
// Nothing if the source's topic is not a copy of `local`.
std::optional<topic_verdict> failback_verdict(const metadata::image& image, const metadata::topic& local,
                                              const uuid& link, const std::optional<source_origin>& origin);

// `before_promotion` is the source's end of the epoch before its promotion. Nothing if it is not yet committed there.
std::optional<metadata::fork_point> fork_point_of(const metadata::fork_point& before_promotion,
                                                  const source_offsets& source);

}  // namespace jackdaw::link
