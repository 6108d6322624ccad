#include "jackdaw/log/empty_batches.hpp"

#include <algorithm>

#include "jackdaw/log/mirrored_batches.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "newest_batch.hpp"

namespace jackdaw::log {

offset end_of_records(const protocol::batch_view& batch) {
  protocol::record_reader reader;
  if (!reader.open(batch)) return batch.next_offset();
  offset end = batch.base_offset();
  for (protocol::record_view record;;) {
    const auto found = reader.skim(record);
    if (!found) return batch.next_offset();
    if (!*found) return end;
    end = std::max(end, record.offset + 1);
  }
}

read_slice empty_batch_slice(offset end, leader_epoch epoch) {
  const auto batch = gap_filler(end - 1, epoch);
  return {.file = copy_to_memory(batch, 0),
          .size_bytes = static_cast<std::uint32_t>(batch.size()),
          .end = end,
          .content = slice_content::no_records};
}

}  // namespace jackdaw::log
