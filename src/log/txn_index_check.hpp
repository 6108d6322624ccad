// A segment without aborted transactions has no .txnindex, so a missing file alone does not show a loss. In a log with
// transactions, such a segment is searched for abort markers before its first use, instead of when the log opens.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "jackdaw/log/read.hpp"
#include "segment.hpp"

namespace jackdaw::log {

// When the log opens. No transactional batch is at or above `transactions_end`.
void expect_lost_txn_indexes(std::span<segment> segments, offset transactions_end);

// Those that a reader of the records from `from` on may need. `segments` starts with the one that contains `from`.
std::vector<unverified_txn_index> unverified_txn_indexes(std::span<const segment> segments, offset from,
                                                         offset local_start);

// Whether the segment can have the marker of a transaction with records below `end`. If not, no later segment has one.
bool may_end_transactions_below(disk& d, const std::string& directory, const unverified_txn_index& index, offset end);

// errc::corrupt if an aborted transaction is neither in the index nor in `unwritten`. The index is then marked as
// corrupt, so that a repair rebuilds it.
result<void> verify_txn_index(disk& d, const std::string& directory, const unverified_txn_index& index,
                              std::span<const aborted_transaction> unwritten);

}  // namespace jackdaw::log
