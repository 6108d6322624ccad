// The offsets of partitions at a link's source.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/link/switchover.hpp"
#include "source_client.hpp"

namespace jackdaw::broker {

struct source_partition_ref {
  std::string topic;
  partition_id index;
  link::source_partition at;
};
using source_partition_list = std::vector<source_partition_ref>;

void add_partitions(source_partition_list& to, const std::string& name, const link::source_topic& topic);

// A promotion needs the log start, the last stable offset and the log end: while a follower of the source is down,
// writes continue above a high watermark that stands still, and they are acknowledged later.
enum class offset_kinds : std::uint8_t { start_and_end, start_and_log_end, for_promotion };

// These return one result for each partition, in order. It is -1 where the leader did not return one.
task<std::vector<link::source_offsets>> list_source_offsets(source_client* client, const source_partition_list* asked,
                                                            offset_kinds kinds);
// Where the given epoch of each partition ends.
task<std::vector<metadata::fork_point>> find_epoch_ends(source_client* client, const source_partition_list* asked,
                                                        const std::vector<leader_epoch>* epochs);

// The leader epoch of the batch that contains this offset: -1 if compaction has removed it, nothing after an error.
task<std::optional<leader_epoch>> find_batch_epoch(source_client* client, const source_partition_ref* asked, offset at);

}  // namespace jackdaw::broker
