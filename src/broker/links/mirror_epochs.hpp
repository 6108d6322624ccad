// Where leader epochs end in the logs of this cluster's mirrors and promoted topics.
#pragma once

#include <map>
#include <tuple>

#include "context/shard_context.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::broker {

// As in OffsetForLeaderEpoch: the highest epoch of the log that is not above the requested one, and its end offset.
struct local_epoch_end {
  leader_epoch epoch{};
  offset end = no_offset;
};
using local_epoch_ends = std::map<std::tuple<uuid, partition_id, leader_epoch>, local_epoch_end>;

// Fills in the values for the keys of `ends`. A value remains -1 if the partition's leader does not return it.
task<> find_local_epoch_ends(shard_context& shard, local_epoch_ends* ends);

}  // namespace jackdaw::broker
