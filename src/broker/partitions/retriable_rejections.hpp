// A batch that is rejected with a retriable error leaves a gap in its producer's sequence. Until the producer reads the
// response, it sends more batches. OUT_OF_ORDER_SEQUENCE_NUMBER for those makes librdkafka bump its epoch, and then
// write a batch again whose earlier attempt had timed out. They therefore get the same retriable error.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "jackdaw/protocol/record_batch.hpp"
#include "partition_jobs.hpp"
#include "verification_queue.hpp"

namespace jackdaw::broker {

// For one shard's partitions. Each item must have a complete batch header.
class retriable_rejections {
 public:
  void note_rejected(const append_item& item) {
    if (by_producer_.size() >= producers_max) by_producer_.erase(by_producer_.begin());
    const protocol::batch_view batch(item.records);
    by_producer_.insert_or_assign(verification_queue::key_of(item),
                                  rejection{item.error, batch.producer_epoch(), batch.base_sequence()});
  }
  void note_appended(const append_item& item) {
    if (!by_producer_.empty()) by_producer_.erase(verification_queue::key_of(item));
  }
  bool follows_rejected(const append_item& item) const {
    if (by_producer_.empty()) return false;
    const auto found = by_producer_.find(verification_queue::key_of(item));
    const protocol::batch_view batch(item.records);
    return found != by_producer_.end() && found->second.epoch == batch.producer_epoch() &&
           found->second.sequence < batch.base_sequence();
  }
  // The error for a batch that is out of sequence. A producer that never retries still learns of the gap.
  protocol::error_code error_for_gap(const append_item& item) {
    const auto found = by_producer_.find(verification_queue::key_of(item));
    if (found == by_producer_.end()) return protocol::error_code::out_of_order_sequence_number;
    const auto code = found->second.code;
    if (--found->second.repeats_left == 0) by_producer_.erase(found);
    return code;
  }

 private:
  static constexpr std::size_t producers_max = 10'000;
  static constexpr int batches_in_flight_max = 5;  // of an idempotent producer

  struct rejection {
    protocol::error_code code;
    producer_epoch epoch;
    std::int32_t sequence = 0;
    int repeats_left = batches_in_flight_max;
  };
  std::map<verification_queue::producer_key, rejection> by_producer_;
};

}  // namespace jackdaw::broker
