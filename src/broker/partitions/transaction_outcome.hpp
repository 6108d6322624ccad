// Infers the outcome of an open transaction from the markers in other partitions, after a quorum recovery has lost the
// coordinator's decision. Pure.
//
// A producer cannot begin a transaction until all markers of its previous one are written. An open transaction is
// therefore its producer's last, and any marker of it is the producer's last marker in that partition.
#pragma once

#include <cstddef>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/log/marker_lookup.hpp"

namespace jackdaw::broker {

// The value of protocol::marker_partitions_header. docs/development/formats/forwarding.md has the layout.
void add_marker_partition(std::vector<std::byte>& encoded, const partition_key& partition);
bool marker_lists(bytes_view encoded, const partition_key& partition) noexcept;

struct undecided_transaction {
  partition_key partition;
  producer_epoch epoch;
  log::marker_history earlier;          // the markers before it in its partition
  timestamp_ms compacted_before{-1};    // compaction may have removed older markers
  timestamp_ms latest_time{INT64_MAX};  // later timestamps are from a wrong clock, and do not order markers
};

// In ascending order of precedence.
enum class marker_evidence { unrelated, ambiguous, aborted, committed };

// What a marker of the transaction's producer shows.
marker_evidence evidence_of(const undecided_transaction& t, const log::logged_marker& marker);
// The same for a commit with the transaction's epoch that is known to include its partition.
marker_evidence evidence_of_commit(const undecided_transaction& t, timestamp_ms decided_at);

}  // namespace jackdaw::broker
