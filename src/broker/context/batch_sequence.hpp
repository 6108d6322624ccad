// The order of an idempotent producer's batches in one partition.
#pragma once

#include <cstdint>

#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {

struct batch_sequence {
  producer_epoch epoch;
  std::int32_t base = -1;

  // `records` need not have been validated.
  static batch_sequence of(bytes_view records) noexcept {
    if (records.size() < protocol::batch_header_bytes) return {};
    const protocol::batch_view batch(records);
    if (batch.producer_id().value() < 0) return {};
    return {batch.producer_epoch(), batch.base_sequence()};
  }

  bool operator==(const batch_sequence&) const = default;
  bool is_set() const noexcept { return base >= 0; }

  // Sequences wrap from 2147483647 to 0, so the shorter distance determines the order.
  bool follows(const batch_sequence& other) const noexcept {
    constexpr std::int32_t half_range = 1 << 30;
    if (!is_set() || !other.is_set() || epoch != other.epoch) return false;
    return base > other.base ? base - other.base < half_range : other.base - base > half_range;
  }
};

}  // namespace jackdaw::broker
