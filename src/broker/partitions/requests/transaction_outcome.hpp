// Infers the outcome of an open transaction from the markers in other partitions, after a quorum recovery has lost the
// coordinator's decision. Pure.
//
// A producer cannot begin a transaction until all markers of its previous one are written. An open transaction is
// therefore its producer's last, and any marker of it is the producer's last marker in that partition.
#pragma once

#include <cstdint>
#include <span>

#include "context/partition_key.hpp"
#include "jackdaw/log/marker_lookup.hpp"

namespace jackdaw::broker {

inline constexpr std::int64_t node_clock_skew_max_ms = 600'000;

struct undecided_transaction {
  partition_key partition;
  producer_epoch epoch;
  log::marker_history earlier;          // the markers before it in its partition
  timestamp_ms compacted_before{-1};    // compaction may have removed older markers
  timestamp_ms latest_time{INT64_MAX};  // later timestamps are from a wrong clock, and do not order markers
};

// In ascending order of precedence.
enum class marker_evidence { unrelated, ambiguous, aborted, committed };

// Hides the outcome of a protocol 1 commit that an operator or an earlier release wrote.
log::logged_marker as_evidence(log::logged_marker marker);

// What a marker of the transaction's producer shows.
marker_evidence evidence_of(const undecided_transaction& t, const log::logged_marker& marker);
// The same for a commit with the transaction's epoch that is known to include its partition.
marker_evidence evidence_of_commit(const undecided_transaction& t, timestamp_ms decided_at);
// What all last markers of the transaction's producer show together.
marker_evidence evidence_of_all(const undecided_transaction& t, std::span<const log::logged_marker* const> markers);

}  // namespace jackdaw::broker
