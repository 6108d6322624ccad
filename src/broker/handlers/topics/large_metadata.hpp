// Metadata responses with very many partitions. Building one in a single turn would block the shard for most of a
// second per million partitions, and the decoded form takes five times the size of the response.
#pragma once

#include <functional>

#include "context/task.hpp"
#include "entry/request.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"

namespace jackdaw::broker {

inline constexpr std::size_t metadata_partitions_per_turn = 10'000;

// Limits how many such responses a node builds at a time.
task<budget_lease> wait_for_metadata_slot(shard_state& shard);

using partition_filler = std::function<void(protocol::metadata_response::metadata_response_topic&)>;

// The topics of `message` have no partitions yet; `fill` adds them just before each topic is encoded.
task<> respond_in_turns(request* r, protocol::metadata_response message, partition_filler fill);

}  // namespace jackdaw::broker
