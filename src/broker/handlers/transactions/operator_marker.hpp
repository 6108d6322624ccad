// An operator's marker (WriteTxnMarkers) reaches one partition only. The other partitions of a live transaction could
// get the opposite outcome, so the leader first queries the coordinator.
#pragma once

#include <cstdint>
#include <string_view>

#include "entry/shard_state.hpp"
#include "handlers/partition_answers.hpp"

namespace jackdaw::broker {

struct operator_marker {
  producer_id producer;
  producer_epoch epoch;
  std::int32_t coordinator_epoch = -1;
  bool must_raise_epoch = false;
  bool commits = false;
};

enum class operator_marker_action { append, reject, abort_transaction };

// `state` is the coordinator's state of a transaction that includes the partition. If the producer is from before a
// quorum recovery, the coordinator's decision may be for an earlier transaction, and only the operator can know.
constexpr operator_marker_action decide_operator_marker(std::string_view state, bool commits, bool is_recovered) {
  using enum operator_marker_action;
  if (state == "Ongoing") return commits ? reject : abort_transaction;
  const bool contradicts = state.starts_with("Prepare") && (state == "PrepareCommit") != commits;
  return contradicts && !is_recovered ? reject : append;
}

using marker_appender = unique_function<void(unique_function<void()> finished)>;

// Runs on the partition's owner. Calls `append` only if the marker cannot break the atomicity of a transaction, and
// sets the entry's error if the transaction did not get the marker's outcome.
task<> run_operator_marker(shard_state& owner, partition_question* entry, operator_marker marker,
                           marker_appender append);

}  // namespace jackdaw::broker
