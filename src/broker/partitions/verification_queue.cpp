#include "verification_queue.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {
namespace {

// No transaction is open for longer, as shipped (transaction.max.timeout.ms).
constexpr duration remembered_for = std::chrono::minutes(15);

}  // namespace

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

void verification_queue::refused(const append_item& item, time_point now) {
  const auto sequence = batch_sequence::of(item.records);
  if (!sequence.is_set() || follows_refused(item)) return;
  if (refused_.size() >= many_) forget_old(now);
  refused_.insert_or_assign(key_of(item), hole{sequence, now});
}

bool verification_queue::follows_refused(const append_item& item) const {
  if (refused_.empty()) return false;
  const auto sequence = batch_sequence::of(item.records);
  if (!sequence.is_set()) return false;
  const auto found = refused_.find(key_of(item));
  return found != refused_.end() && sequence.follows(found->second.first);
}

void verification_queue::forget_refused(const append_item& item) {
  if (!refused_.empty()) refused_.erase(key_of(item));
}

void verification_queue::forget_old(time_point now) {
  std::erase_if(refused_, [now](const auto& r) { return now - r.second.since >= remembered_for; });
  many_ = std::max<std::size_t>(1000, 2 * refused_.size());
}

}  // namespace jackdaw::broker
