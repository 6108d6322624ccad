// What partition leaders need to know about the transactions of fenced producers.
#pragma once

#include "entry/shard_state.hpp"
#include "partitions/fenced_transactions.hpp"

namespace jackdaw::broker {

// For fenced_transactions::lookup_functions. It reads this node's replica of the coordinator's state.
task<std::optional<fenced_transactions::transaction_set>> find_committable_transactions(shard_state& shard,
                                                                                        producer_id below);

}  // namespace jackdaw::broker
