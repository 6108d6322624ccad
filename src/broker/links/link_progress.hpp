// Collects the progress of mirror partitions from the shards and brokers that lead them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/link/completeness.hpp"
#include "jackdaw/link/switchover.hpp"
#include "jackdaw/protocol/messages/describe_cluster_links.hpp"

namespace jackdaw::broker {

// Known only to the link coordinator.
struct link_sync_status {
  std::int64_t age_ms = -1;
  std::string error;
  std::map<std::string, std::string> skipped_topics;
  link::completeness_report report{};
};

struct link_progress {
  link::mirror_progress mirrors;  // an entry for every partition of every topic that is not promoted
  std::map<std::string, link_sync_status, std::less<>> syncs;
  std::vector<broker_id> unreachable_brokers;
};

// Of the link with this name, or of all links.
task<link_progress> progress_of_broker(shard_context& shard, std::optional<std::string> link_name, bool only_mirrors);
task<link_progress> progress_of_cluster(shard_context& shard, std::optional<std::string> link_name);
// Without `syncs`, whose reports can be large.
task<link_progress> progress_of_mirrors(shard_context& shard, std::string link_name);

// The results have views into their arguments.
protocol::describe_cluster_links_response::partition_progress to_row(std::size_t index,
                                                                     const link::partition_progress& p);
void add_sync_status(protocol::describe_cluster_links_response::link_description& row, const link_sync_status& status);

}  // namespace jackdaw::broker
