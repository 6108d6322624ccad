#include "jackdaw/log/batch_check.hpp"

#include <utility>

#include "append_validation.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::log {

void batch_check::limit_memory(std::size_t bytes) {
  has_lowered_limit_ = bytes < protocol::record_reader::memory_limit_bytes_default;
  if (has_lowered_limit_) scratch_.reader = protocol::record_reader(bytes);
}

void batch_check::run() {
  valid_ = validate_client_batch(records_, options_, config_, unpacked_max_bytes(config_), scratch_, outcome_);
  if (std::exchange(outcome_.unpacks_to_much, false) && has_lowered_limit_)
    outcome_.message +=
        ". Send smaller batches. To allow larger records or compression windows, raise the memory limit "
        "of the broker's container";
  is_finished_ = true;
}

// The batch keeps the offsets and sequence numbers of removed records, as after compaction.
void batch_check::replace(std::vector<std::byte> shortened) {
  JD_ASSERT(valid_ && valid_->batches == 1, is_finished_);
  const protocol::batch_view before(valid_->bytes);
  const protocol::batch_view after(shortened);
  JD_ASSERT(after.last_offset_delta() == before.last_offset_delta() && after.record_count() <= before.record_count(),
            after.last_offset_delta(), before.last_offset_delta(), after.record_count(), before.record_count());
  shortened_ = std::move(shortened);
  valid_ = valid_batches{shortened_, 1, after.record_count()};
}

}  // namespace jackdaw::log
