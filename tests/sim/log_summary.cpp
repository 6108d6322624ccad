#include "log_summary.hpp"

#include <algorithm>

#include "jackdaw/protocol/record_batch.hpp"
#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::sim {
namespace {

batch_role role_of(const protocol::batch_view& batch, protocol::record_reader& reader) {
  // Compaction can leave a batch without records.
  if (!batch.is_transactional() || batch.record_count() == 0) return batch_role::plain;
  if (!batch.is_control()) return batch_role::transactional;
  protocol::record_view marker;
  if (!reader.open(batch) || !reader.next(marker) || !marker.key) return batch_role::plain;
  const auto type = static_cast<protocol::control_type>(load_be<std::int16_t>(marker.key->data() + 2));
  return type == protocol::control_type::abort ? batch_role::abort_marker : batch_role::commit_marker;
}

}  // namespace

offset log_summary::start_of_epoch(leader_epoch epoch) const {
  const auto found = std::ranges::find_if(batches, [epoch](const auto& b) { return b.epoch >= epoch; });
  return found == batches.end() ? end : found->base;
}

offset log_summary::end_before_epoch(leader_epoch epoch) const {
  offset found = start;
  for (const auto& batch : batches) {
    if (batch.epoch < epoch) found = batch.next;
  }
  return found;
}

log_summary summarize(bytes_view batches, offset start, offset high_watermark) {
  log_summary out{start, start, {}};
  protocol::batch_iterator at(batches);
  protocol::record_reader reader;
  for (auto next = at.next(); next && *next; next = at.next()) {
    const auto& b = **next;
    if (b.next_offset() <= start || b.next_offset() > high_watermark) continue;
    out.batches.push_back(
        {b.base_offset(), b.next_offset(), b.leader_epoch(), b.crc(), b.producer_id(), role_of(b, reader)});
    out.end = b.next_offset();
  }
  return out;
}

}  // namespace jackdaw::sim
