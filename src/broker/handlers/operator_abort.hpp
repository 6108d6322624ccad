// An operator's abort marker (WriteTxnMarkers) reaches one partition only. In a live transaction, the producer could
// still commit the other partitions, so the leader first has the coordinator abort the whole transaction.
#pragma once

#include <cstdint>

#include "entry/shard_state.hpp"
#include "partition_answers.hpp"

namespace jackdaw::broker {

struct operator_abort {
  producer_id producer;
  producer_epoch epoch;
  std::int32_t coordinator_epoch = -1;
  bool must_raise_epoch = false;
};

using marker_appender = unique_function<void(unique_function<void()> finished)>;

// Runs on the partition's owner. Calls `append` only if the marker cannot break the atomicity of a transaction, and
// sets the entry's error if the transaction was not aborted.
task<> run_operator_abort(shard_state& owner, partition_question* entry, operator_abort marker, marker_appender append);

}  // namespace jackdaw::broker
