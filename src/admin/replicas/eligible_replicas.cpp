#include "jackdaw/admin/eligible_replicas.hpp"

#include "jackdaw/protocol/messages/describe_topic_partitions.hpp"

namespace jackdaw::admin {

eligible_by_partition describe_eligible(net::client& client, const std::vector<std::string>& topics,
                                        std::int32_t page_size) {
  protocol::describe_topic_partitions_request request;
  request.response_partition_limit = page_size;
  for (const auto& name : topics) request.topics.emplace_back().name = name;
  eligible_by_partition found;
  std::string cursor_topic;
  while (!request.topics.empty()) {
    auto answered = client.call<protocol::describe_topic_partitions_response>(request);
    if (!answered && answered.error().code == errc::unsupported) break;
    const auto page = need(std::move(answered));
    for (const auto& t : page.body.topics) {
      for (const auto& p : t.partitions) {
        found[{std::string(t.name.value_or("")), p.partition_index}] = {
            p.eligible_leader_replicas.value_or(broker_ids{}), p.last_known_elr.value_or(broker_ids{})};
      }
    }
    if (!page.body.next_cursor) break;
    cursor_topic = page.body.next_cursor->topic_name;
    request.cursor = {cursor_topic, page.body.next_cursor->partition_index, {}};
    std::erase_if(request.topics, [&](const auto& t) { return t.name < cursor_topic; });
  }
  return found;
}

}  // namespace jackdaw::admin
