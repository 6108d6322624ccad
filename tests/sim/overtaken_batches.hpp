// The case in which a leader returns OUT_OF_ORDER_SEQUENCE_NUMBER although no earlier batch is missing.
#pragma once

#include <cstdint>
#include <iterator>
#include <set>

#include "jackdaw/protocol/record_batch.hpp"
#include "retry_facts.hpp"

namespace jackdaw::sim {

struct batch_attempt {
  std::int32_t sequence = 0;
  bool is_retry = false;
};

// The base sequences of one producer and epoch on one partition.
struct accepted_batches {
  std::set<std::int32_t> acknowledged;  // by any leader
  std::set<std::int32_t> at_leader;     // in the log of the leader that returns the error, at that time
};

// Only the leader's own log justifies the error. Batches that other leaders accepted are not in its producer state.
inline bool is_overtaken(const batch_attempt& batch, const accepted_batches& accepted) {
  if (accepted.at_leader.empty()) return false;
  // Compaction and retention may have removed acknowledged batches before the leader's last one.
  auto known = accepted.at_leader;
  known.insert(accepted.acknowledged.begin(), accepted.acknowledged.upper_bound(*accepted.at_leader.rbegin()));
  const auto later = std::distance(known.upper_bound(batch.sequence), known.end());
  // The leader no longer recognizes the retry as a duplicate.
  return batch.is_retry && later >= batches_remembered;
}

inline std::set<std::int32_t> sequences_in(bytes_view log, producer_id producer, producer_epoch epoch) {
  std::set<std::int32_t> sequences;
  protocol::batch_iterator at(log);
  for (auto batch = at.next(); batch && *batch; batch = at.next()) {
    if ((*batch)->producer_id() == producer && (*batch)->producer_epoch() == epoch)
      sequences.insert((*batch)->base_sequence());
  }
  return sequences;
}

}  // namespace jackdaw::sim
