// Batches of one transaction that aren't acknowledged, by partition, and what clients make of answers to them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "facts.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::sim {

struct sent_batch {
  std::uint64_t first = 0;
  std::vector<std::byte> bytes;
  std::uint32_t count = 0;
  bool is_in_flight = false;
};

// Of an answer to the end of a transaction: asking again changes nothing.
inline bool is_final(protocol::error_code code) {
  using protocol::error_code;
  return code == error_code::producer_fenced || code == error_code::invalid_producer_epoch ||
         code == error_code::invalid_producer_id_mapping || code == error_code::invalid_txn_state ||
         code == error_code::transaction_abortable;
}

// What clients take for the end of the transaction, or of the producer.
inline bool ends_transaction(protocol::error_code code) {
  using protocol::error_code;
  return is_final(code) || code == error_code::out_of_order_sequence_number ||
         code == error_code::unknown_producer_id || code == error_code::invalid_record ||
         code == error_code::transactional_id_authorization_failed;
}

// Up to five in flight for each partition. Once one failed, all in flight come back, then all go out again in order.
class transact_lanes {
 public:
  void clear() { lanes_.clear(); }
  bool are_empty() const {
    return std::all_of(lanes_.begin(), lanes_.end(), [](const auto& l) { return l.second.batches.empty(); });
  }
  bool has_batch_in_flight() const {
    return std::ranges::any_of(
        lanes_, [](const auto& l) { return std::ranges::any_of(l.second.batches, &sent_batch::is_in_flight); });
  }
  std::int32_t unacknowledged_records(log_number log) {
    std::uint32_t count = 0;
    for (const auto& b : lanes_[log].batches) count += b.count;
    return static_cast<std::int32_t>(count);
  }
  bool has_room(log_number log) { return !lanes_[log].is_stalled && lanes_[log].batches.size() < in_flight_max; }
  sent_batch& add(log_number log, sent_batch b) { return lanes_[log].batches.emplace_back(std::move(b)); }

  enum class effect { none, goes_on, sends_again, ends };
  // none: nobody waits for that batch any more.
  effect take(log_number log, std::uint64_t first, protocol::error_code code) {
    using protocol::error_code;
    auto& l = lanes_[log];
    const auto found =
        std::find_if(l.batches.begin(), l.batches.end(), [first](const auto& b) { return b.first == first; });
    if (found == l.batches.end()) return effect::none;
    found->is_in_flight = false;
    const bool is_first = found == l.batches.begin();
    if (code == error_code::none || code == error_code::duplicate_sequence_number) {
      l.batches.erase(found);
    } else if (ends_transaction(code) && (is_first || code != error_code::out_of_order_sequence_number)) {
      return effect::ends;
    } else {
      l.is_stalled = true;
    }
    const bool is_quiet =
        std::none_of(l.batches.begin(), l.batches.end(), [](const auto& b) { return b.is_in_flight; });
    return l.is_stalled && is_quiet ? effect::sends_again : effect::goes_on;
  }
  // `send(batch)` for each, in order.
  template <class Send>
  void send_again(log_number log, Send send) {
    lanes_[log].is_stalled = false;
    for (auto& b : lanes_[log].batches) send(b);
  }

 private:
  static constexpr std::size_t in_flight_max = 5;
  struct lane {
    std::deque<sent_batch> batches;
    bool is_stalled = false;
  };
  std::map<log_number, lane> lanes_;
};

}  // namespace jackdaw::sim
