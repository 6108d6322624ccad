#include "verification_queue.hpp"

#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {

verification_queue::producer_key verification_queue::key_of(const append_item& item) {
  return {{item.topic_id, item.partition}, protocol::batch_view(item.records).producer_id()};
}

bool verification_queue::must_wait(const append_item& item) const {
  return !in_flight_.empty() && item.transaction == transaction_part::unverified && !item.verdict &&
         in_flight_.contains(key_of(item));
}

void verification_queue::marker_appended(const append_item& marker) {
  if (const auto found = in_flight_.find(key_of(marker)); found != in_flight_.end()) found->second.valid_in.reset();
}

bool verification_queue::is_current(const append_item& item, leader_epoch epoch) const {
  const auto found = in_flight_.find(key_of(item));
  return found != in_flight_.end() && found->second.valid_in == epoch;
}

void verification_queue::wait(append_job_ptr piece) {
  JD_ASSERT(piece->items.size() == 1, piece->items.size());
  const auto found = in_flight_.find(key_of(piece->items.front()));
  JD_ASSERT(found != in_flight_.end(), piece->items.front().partition.value());
  found->second.waiting.push_back(std::move(piece));
}

std::vector<append_job_ptr> verification_queue::end(const producer_key& key) {
  auto found = in_flight_.extract(key);
  return found ? std::move(found.mapped().waiting) : std::vector<append_job_ptr>();
}

}  // namespace jackdaw::broker
