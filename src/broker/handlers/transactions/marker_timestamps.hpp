// The time of the coordinator's decision, in a tagged field of each marker in a WriteTxnMarkers request. After a quorum
// recovery, it distinguishes consecutive transactions that share a producer epoch
// (partitions/requests/transaction_outcome.hpp).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/coordinator/transactions/transaction_messages.hpp"
#include "jackdaw/protocol/tagged_fields.hpp"

namespace jackdaw::broker {

// Owns the bytes of the fields, so it must outlive the encoding of the request.
class marker_timestamps {
 public:
  void add(protocol::tagged_fields& to, const coordinator::marker_order& order) {
    if (order.version >= coordinator::epoch_per_transaction) return;
    auto& value = values_.emplace_back();
    store_be(value.data(), order.decided_at.value);
    to.add({tag, value});
  }

  // Operators send no timestamp.
  static timestamp_ms read(const protocol::tagged_fields& from, timestamp_ms now) noexcept {
    const auto* field = from.find(tag);
    if (field == nullptr || field->value.size() != sizeof(std::int64_t)) return now;
    const timestamp_ms decided_at{load_be<std::int64_t>(field->value.data())};
    return decided_at.value < 0 ? now : decided_at;
  }

 private:
  static constexpr std::uint32_t tag = 10'000;
  std::deque<std::array<std::byte, sizeof(std::int64_t)>> values_;
};

}  // namespace jackdaw::broker
