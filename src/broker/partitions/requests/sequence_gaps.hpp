// The rule for batches that overtake an earlier batch of their producer, which may have been rejected or sent to
// another broker:
//
//   A batch after a gap gets a retriable error until its producer's sequence stops advancing. The log then decides.
//
// Clients retry their oldest batch first, so a sequence that does not advance shows that nothing earlier is
// outstanding. The log cannot decide sooner. It accepts any sequence from an unknown producer, whose state may have
// expired, and librdkafka then reports the missing batches as delivered. For a known producer it returns
// OUT_OF_ORDER_SEQUENCE_NUMBER, after which librdkafka bumps its epoch and can write a batch twice.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "jackdaw/base/time.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {

struct batch_sequence {
  producer_id producer;
  producer_epoch epoch;
  std::int32_t base = 0;

  // Empty unless the producer is idempotent. `records` need not have been validated.
  static std::optional<batch_sequence> of(bytes_view records) noexcept {
    if (records.size() < protocol::batch_header_bytes) return std::nullopt;
    const protocol::batch_view batch(records);
    if (batch.magic() != protocol::batch_magic || !batch.has_producer_id() || batch.base_sequence() < 0)
      return std::nullopt;
    return batch_sequence{batch.producer_id(), batch.producer_epoch(), batch.base_sequence()};
  }
};

// The state of one partition in one leader epoch. Losing an entry costs its producer one more retry.
class sequence_gaps {
 public:
  // `expected` is the producer's next sequence in the log, and empty if that is unknown.
  bool must_retry(const batch_sequence& batch, std::optional<std::int32_t> expected) const {
    const auto found = rejected_.find(batch.producer);
    if (found != rejected_.end() && found->second.epoch == batch.epoch)
      return found->second.is_retriable && protocol::is_later_sequence(batch.base, found->second.base);
    return expected ? protocol::is_later_sequence(batch.base, *expected) : batch.base != 0;
  }

  // If no retry will fill the gap, later batches need the log's sequence error.
  void note_rejected(const batch_sequence& batch, bool is_retriable, time_point now) {
    rejected_.insert_or_assign(batch.producer, rejection{batch.epoch, is_retriable, batch.base, now});
  }
  void note_accepted(producer_id producer) { rejected_.erase(producer); }
  // Forgets the producers that have not retried.
  void expire(time_point now) {
    std::erase_if(rejected_, [now](const auto& entry) { return now - entry.second.at > std::chrono::minutes(10); });
  }

 private:
  struct rejection {
    producer_epoch epoch;
    bool is_retriable = true;
    std::int32_t base = 0;
    time_point at;
  };

  std::map<producer_id, rejection> rejected_;  // the last batch of each producer, unless it was accepted
};

}  // namespace jackdaw::broker
