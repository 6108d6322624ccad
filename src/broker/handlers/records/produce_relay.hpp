// Relays KafkaJS's last Produce requests during a graceful shutdown. Other clients retry safely, but KafkaJS drops a
// rejected batch if its new leader has already responded to the same `send`.
// clients/relay_order.hpp selects the requests.
#pragma once

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/produce.hpp"

namespace jackdaw::broker {

// Sends the batches that this broker did not append, because it is no longer their leader, to the new leaders. Their
// results replace those in `response`, whose entries are in the order of `request`. The arguments outlive the task.
task<> relay_rejected(shard_state& shard, const protocol::produce_request* request, std::int16_t version,
                      protocol::produce_response* response);

}  // namespace jackdaw::broker
