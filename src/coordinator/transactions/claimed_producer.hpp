// The sender of a request: the producer that a request's id and epoch name, among the producers that its
// transactional id has had.
#pragma once

#include <cstdint>

#include "jackdaw/coordinator/transactions/transaction_messages.hpp"
#include "jackdaw/coordinator/transactions/transaction_table.hpp"

namespace jackdaw::coordinator {

enum class claimant : std::uint8_t {
  current,  // the producer that has the transactional id
  next,  // the same producer by the id that it was given with the end of a transaction whose markers aren't written yet
  previous,  // the same producer by the id and epoch that it had before its last request, whose answer may have been
             // lost
  other,     // a producer that was fenced, or never had the transactional id
};

claimant claimant_of(const stored_transaction& t, const producer_claim& claim) noexcept;

// What a request is answered that only the current producer may make: none if it may go on. Null: the transactional id
// isn't known.
protocol::error_code check_current(const stored_transaction* t, const producer_claim& claim) noexcept;

// The same for requests that wait for the markers of the last transaction, whoever makes them: only then it is certain
// which producer is the current one. All do but those of clients without an epoch for each transaction.
protocol::error_code check_after_markers(const stored_transaction* t, const producer_claim& claim) noexcept;

// The time to store for a change that must not appear to precede `earliest`. After a quorum recovery, the order of
// timestamps distinguishes the transactions of one epoch. A time far in the future is dropped, because markers with
// such timestamps would delay retention.
inline timestamp_ms change_time(timestamp_ms earliest, timestamp_ms now) noexcept {
  constexpr std::int64_t ahead_max_ms = 3'600'000;
  return earliest > now && earliest <= add_ms(now, ahead_max_ms) ? earliest : now;
}

}  // namespace jackdaw::coordinator
