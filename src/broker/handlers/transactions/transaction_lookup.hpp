// What partition leaders need to know about the transactions of fenced producers.
#pragma once

#include "entry/shard_state.hpp"
#include "partitions/requests/fenced_transactions.hpp"

namespace jackdaw::broker {

// For fenced_transactions::lookup_functions. Returns nothing unless it gets the coordinator's state, at least as new
// as this shard's image.
task<std::optional<fenced_transactions::transaction_set>> find_committable_transactions(shard_state& shard,
                                                                                        producer_id below);

}  // namespace jackdaw::broker
