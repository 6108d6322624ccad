// A leader asks the coordinator whether a transaction has the partition that its producer writes to, so that no record
// is left in a transaction that never ends (KIP-890). The producers of Produce 12 and later don't tell the coordinator
// which partitions they write to: the leader does.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "entry/shard_state.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "partitions/requests/partition_jobs.hpp"

namespace jackdaw::broker {

// `done` gets a code for each item, in their order, on this thread, now or later: none, or what the producer is
// answered. `items` are batches of one transactional id, and stay where they are until then.
void verify_transaction(shard_state& shard, std::string_view transactional_id, std::int16_t produce_version,
                        const std::vector<append_item>& items,
                        unique_function<void(const std::vector<protocol::error_code>&)> done);

}  // namespace jackdaw::broker
