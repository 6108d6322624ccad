// What partition leaders need to know about the coordinator's transactions.
#pragma once

#include "entry/shard_state.hpp"
#include "partitions/requests/fenced_transactions.hpp"

namespace jackdaw::broker {

// For fenced_transactions::lookup_functions. Returns nothing unless it gets the coordinator's state, at least as new
// as this shard's image.
task<std::optional<fenced_transactions::transaction_set>> find_committable_transactions(shard_state& shard,
                                                                                        producer_id below);
// The next lookup shows whether it has succeeded.
task<> abort_ongoing_transaction(shard_state& shard, producer_id producer, committable_transaction transaction);

}  // namespace jackdaw::broker
