#include "offset_lookup.hpp"

#include <set>

#include "jackdaw/protocol/messages/list_offsets.hpp"

namespace jackdaw::admin {

void look_up_offsets(net::client& client, std::vector<offset_lookup>& lookups, std::int64_t timestamp,
                     bool is_read_committed) {
  std::set<broker_id> leaders;
  std::map<broker_id, protocol::list_offsets_request> requests;
  std::map<std::pair<std::string_view, partition_id>, offset_lookup*> sent;
  for (auto& lookup : lookups) {
    const auto* known = client.metadata().partition(lookup.topic, lookup.partition);
    if (known == nullptr || known->leader.value() < 0) continue;
    lookup.leader = known->leader;
    lookup.code = protocol::error_code::network_exception;
    leaders.insert(lookup.leader);
    sent[{lookup.topic, lookup.partition}] = &lookup;
    auto& request = requests[lookup.leader];
    request.replica_id = broker_id{-1};
    request.isolation_level = is_read_committed ? 1 : 0;
    auto& topics = request.topics;
    if (topics.empty() || topics.back().name != lookup.topic) topics.emplace_back().name = lookup.topic;
    topics.back().partitions.push_back({lookup.partition, {}, timestamp, {}});
  }
  const auto make = [&requests](broker_id to, std::int16_t) -> const auto& { return requests.at(to); };
  const auto responses = call_each<protocol::list_offsets_response>(client, leaders, make);
  for (const auto& [key, lookup] : sent) {
    if (const auto& response = responses.at(lookup->leader); !response) lookup->transport_error = response.error();
  }
  for (const auto& [leader, response] : responses) {
    if (!response) continue;
    for (const auto& topic : response->body.topics) {
      for (const auto& p : topic.partitions) {
        const auto found = sent.find({topic.name, p.partition_index});
        if (found == sent.end()) continue;
        found->second->code = p.error_code;
        found->second->at = p.offset;
      }
    }
  }
}

}  // namespace jackdaw::admin
