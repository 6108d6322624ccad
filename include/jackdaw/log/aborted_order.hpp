// KafkaJS filters aborted records with one pass over the response's list, and advances by at most one entry for each
// record. If transactions interleave, or compaction has removed their records, KafkaJS delivers aborted records or
// drops committed records.
#pragma once

#include <cstdint>
#include <vector>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/producers.hpp"

namespace jackdaw::log {

// Keeps the transactions that have records in this range of whole batches, ordered by their first batch. Reads the
// batch headers, which should be in the page cache. Leaves the list unchanged if a header is unreadable.
void order_by_first_batch(std::vector<aborted_transaction>& aborted, file& batches, std::uint64_t position,
                          std::uint32_t size_bytes);

}  // namespace jackdaw::log
