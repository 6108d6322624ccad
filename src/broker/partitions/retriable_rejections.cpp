#include "retriable_rejections.hpp"

namespace jackdaw::broker {

using protocol::error_code;

void retriable_rejections::note_rejected(const append_item& item) {
  const auto sequence = batch_sequence::of(item.records);
  if (!sequence.is_set()) return;
  const auto key = verification_queue::key_of(item);
  const auto found = by_producer_.find(key);
  auto code = item.error;
  if (!protocol::is_retriable(code)) {
    // No retry fills this gap, and librdkafka needs the sequence error to bump its epoch.
    code = error_code::none;
  } else if (code != error_code::not_enough_replicas && code != error_code::kafka_storage_error) {
    if (found == by_producer_.end()) return;
    code = error_code::not_enough_replicas;
  }
  if (found == by_producer_.end() && by_producer_.size() >= producers_max) evict_one();
  by_producer_.insert_or_assign(key, rejection{code, sequence});
}

// In rotation: otherwise, two active producers could evict each other while stale entries stay.
void retriable_rejections::evict_one() {
  auto next = by_producer_.upper_bound(last_evicted_);
  if (next == by_producer_.end()) next = by_producer_.begin();
  last_evicted_ = next->first;
  by_producer_.erase(next);
}

// Producers retry in order, so a sequence that does not advance starts the retries.
error_code retriable_rejections::error_unless_earliest(const append_item& item) const {
  const auto sequence = batch_sequence::of(item.records);
  const auto found = by_producer_.find(verification_queue::key_of(item));
  if (found == by_producer_.end() || found->second.latest.epoch != sequence.epoch)
    return sequence.base == 0 ? error_code::none : error_code::not_enough_replicas;
  return sequence.follows(found->second.latest) ? found->second.code : error_code::none;
}

}  // namespace jackdaw::broker
