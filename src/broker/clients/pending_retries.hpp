// The partitions in which an idempotent producer on one connection has had a retriable error, and may not have retried
// yet. Its other partitions must stay unaffected: if one partition of a request fails, KafkaJS reuses the sequences of
// the partitions that succeeded, and loses records.
#pragma once

#include <cstddef>
#include <map>

#include "context/batch_sequence.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

class pending_retries {
 public:
  // Beyond this, all partitions are treated as pending until the timeout.
  static constexpr std::size_t entries_max = 1024;

  struct key {
    std::size_t topic_hash = 0;  // of the name or ID in the request, because the broker's metadata can lag
    partition_id partition;
    producer_id producer;
    auto operator<=>(const key&) const = default;
  };

  void note_rejected(const key& k, batch_sequence sequence, time_point now);
  void note_acknowledged(const key& k, batch_sequence sequence);
  void note_request(bool is_pipelined, std::size_t partitions) noexcept {
    has_pipelined_ |= is_pipelined;
    has_combined_partitions_ |= partitions > 1;
  }
  // False for the retry of the first rejected batch. Always false if the client sends several partitions in a request,
  // and one request at a time.
  bool may_overtake(const key& k, batch_sequence sequence, time_point now) const;

 private:
  struct entry {
    batch_sequence first;
    batch_sequence last;
    time_point expires_at;
  };

  std::map<key, entry> entries_;
  time_point overflow_expires_at_{};
  bool has_pipelined_ = false;
  bool has_combined_partitions_ = false;
};

}  // namespace jackdaw::broker
