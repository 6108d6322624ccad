// Compaction, repairs and cluster links leave batches without records, which replicas need. Clients that continue after
// their last record stall or crash on them, so a consumer's slice omits every batch that has no record for it. This
// header has what local and remote reads share.
#pragma once

#include <cstdint>
#include <span>

#include "jackdaw/log/read.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::log {

// Whether some or all of the batch's offsets have no record. Needs only the header.
inline bool is_sparse(const protocol::batch_view& header) noexcept {
  return header.record_count() <= header.last_offset_delta();
}

// The offset after the batch's last record. If a record is unreadable, the offset after the batch.
offset end_of_records(const protocol::batch_view& batch);

struct byte_range {
  std::uint64_t position = 0;
  std::uint64_t end = 0;
};

// Removes these ranges of its file from the slice, without copying the rest. They are in order, and may lie outside it.
void omit_batches(read_slice& slice, std::span<const byte_range> omitted);

// One empty batch in memory, which takes a consumer to `end`. A stored one can have a codec or the control flag, which
// several clients reject in a batch without records.
read_slice empty_batch_slice(offset end, leader_epoch epoch);

}  // namespace jackdaw::log
