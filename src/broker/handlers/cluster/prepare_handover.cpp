// PrepareHandover: the active controller is about to move these partitions to other leaders.
#include "jackdaw/protocol/messages/prepare_handover.hpp"

#include <map>
#include <vector>

#include "entry/shard_calls.hpp"
#include "handlers/handlers.hpp"

namespace jackdaw::broker {

task<> handle_prepare_handover(request_ptr r) {
  protocol::prepare_handover_request message;
  if (!r->decode(message)) co_return;
  struct owner_part {
    std::vector<leader_handovers::leadership> partitions;
    bool is_replicated = true;
  };
  auto& shard = r->home();
  std::map<shard_id, owner_part> parts;
  for (const auto& topic : message.topics) {
    for (const auto& p : topic.partitions) {
      parts[shard.owner_of(topic.topic_id, p.partition_index)].partitions.push_back(
          {{topic.topic_id, p.partition_index}, p.leader_epoch});
    }
  }
  std::vector<task<>> calls;
  for (auto& entry : parts) {
    auto& part = entry.second;
    if (message.is_cancelled) {
      const auto cancel = [&part](shard_state& owner) { owner.partitions.handovers().cancel(part.partitions); };
      calls.push_back(task_on_shard(shard, entry.first, cancel));
      continue;
    }
    const auto call = [&part](shard_state& owner) { return owner.partitions.handovers().prepare(&part.partitions); };
    calls.push_back(store_into(&part.is_replicated, task_on_shard(shard, entry.first, call)));
  }
  co_await when_all(std::move(calls));
  protocol::prepare_handover_response response;
  for (const auto& entry : parts) {
    if (!entry.second.is_replicated) response.error_code = protocol::error_code::request_timed_out;
  }
  r->respond(response);
}

}  // namespace jackdaw::broker
