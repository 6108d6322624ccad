// A batch that is rejected with a retriable error leaves a gap in its producer's sequence. Until the producer reads the
// response, it sends more batches. These must get a retriable error too:
// - OUT_OF_ORDER_SEQUENCE_NUMBER makes librdkafka bump its epoch, and write a batch again whose attempt had timed out.
// - If the log accepts one, as it does from an unknown producer, librdkafka reports the rejected batch as delivered.
#pragma once

#include <cstddef>
#include <map>

#include "context/batch_sequence.hpp"
#include "partition_jobs.hpp"
#include "verification_queue.hpp"

namespace jackdaw::broker {

// For one shard's partitions.
class retriable_rejections {
 public:
  // Ignores batches without a sequence.
  void note_rejected(const append_item& item);
  void note_appended(const append_item& item) {
    if (!by_producer_.empty()) by_producer_.erase(verification_queue::key_of(item));
  }
  // No error if the producer has no earlier batch to retry: this is its first, starts its retries, or follows a
  // permanent rejection. A stale or evicted entry costs the producer one more retry.
  protocol::error_code error_unless_earliest(const append_item& item) const;

 private:
  static constexpr std::size_t producers_max = 10'000;

  struct rejection {
    protocol::error_code code;  // for later batches; none after a permanent rejection
    batch_sequence latest;
  };
  void evict_one();

  std::map<verification_queue::producer_key, rejection> by_producer_;
  verification_queue::producer_key last_evicted_{};
};

}  // namespace jackdaw::broker
