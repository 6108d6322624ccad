// Produce requests and markers for a topic that is a mirror, or has just been promoted.
#include <fmt/format.h>

#include "jackdaw/metadata/link_records.hpp"
#include "mirror_appends.hpp"
#include "partition_appends.hpp"

namespace jackdaw::broker {

// Both errors are retriable, so producers that move to this cluster early lose nothing.
std::optional<partition_problem> partition_appends::mirror_problem(hosted_partition& p) {
  if (!p.is_mirror()) {
    if (mirrors_.abort_mirrored_transactions(p)) return std::nullopt;
    return partition_problem{protocol::error_code::kafka_storage_error,
                             "failed to abort the open transactions of the source cluster"};
  }
  const auto* mirror = shard_.image->find_mirror(p.topic_id);
  return partition_problem{protocol::error_code::not_enough_replicas,
                           fmt::format("topic {0} is a read-only mirror of cluster link {1}. To make it writable, run: "
                                       "jackdaw link promote {1} --topics {0}",
                                       p.name.topic, mirror != nullptr ? mirror->link : std::string())};
}

bool partition_appends::is_stopped_by_mirror(hosted_partition& p, append_item& item, bool is_marker) {
  if (is_marker && p.is_mirror()) return true;
  auto problem = mirror_problem(p);
  if (!problem) return false;
  count_failure(p);
  refuse(item, problem->code, std::move(problem->detail));
  return true;
}

}  // namespace jackdaw::broker
