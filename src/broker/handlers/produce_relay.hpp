// A broker that shuts down has handed its partitions to other brokers, but clients still write to it. A refusal would
// make them pause (100 ms by default), so the broker passes these last writes on to the new leaders, and their answers
// back.
#pragma once

#include <memory>
#include <vector>

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/produce.hpp"

namespace jackdaw::broker {

// Batches that were refused because this broker doesn't lead their partition go to its leader. The leaders' answers
// replace the refusals in `answer`, whose rows are in the order of `asked`; `kept` holds the frames that these rows
// have views of. Batches that can't be sent on stay refused. The arguments outlive the task.
task<> relay_refused(shard_state& shard, const protocol::produce_request& asked, std::int16_t version,
                     protocol::produce_response& answer, std::vector<std::shared_ptr<buffer>>& kept);

}  // namespace jackdaw::broker
