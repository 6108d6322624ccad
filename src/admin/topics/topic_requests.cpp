#include "jackdaw/admin/topic_requests.hpp"

#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/protocol/messages/create_partitions.hpp"

namespace jackdaw::admin {

std::string topic_named(std::string_view name) { return "topic '" + std::string(name) + "'"; }

net::answer<protocol::create_topics_response> create_topics(net::client& client, const std::vector<std::string>& names,
                                                            const topic_layout& layout, bool validate_only) {
  protocol::create_topics_request request;
  request.timeout_ms = timeout_of(client);
  request.validate_only = validate_only;
  for (const auto& name : names) {
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = layout.partitions;
    topic.replication_factor = layout.replicas;
    for (const auto& replicas : layout.assignment) {
      const partition_id next{static_cast<std::int32_t>(topic.assignments.size())};
      topic.assignments.push_back({next, replicas, {}});
    }
    for (const auto& [key, value] : layout.configs) topic.configs.push_back({key, value, {}});
  }
  return need(client.call<protocol::create_topics_response>(request));
}

net::answer<protocol::delete_topics_response> delete_topics(net::client& client,
                                                            const std::vector<std::string>& names) {
  constexpr std::int16_t by_name_max = 5;  // from version 6 on topics are structs
  protocol::delete_topics_request request;
  request.timeout_ms = timeout_of(client);
  for (const auto& name : names) request.topic_names.emplace_back(name);
  return need(client.call<protocol::delete_topics_response>(request, net::client::any_broker, by_name_max));
}

const net::topic_metadata& expect_topic(net::client& client, const std::string& name, const std::optional<uuid>& id) {
  const auto& topic = *find_topic(client, name);
  if (!id || topic.id == *id) return topic;
  throw failure{failure_kind::failed, topic_named(name) + " was deleted and created again: its ID is " +
                                          to_string(topic.id) + ", not " + to_string(*id)};
}

void delete_topic(net::client& client, const net::topic_metadata& topic) {
  protocol::delete_topics_request request;
  request.timeout_ms = timeout_of(client);
  request.topics.emplace_back().topic_id = topic.id;
  const auto name = topic_named(topic.name);
  const auto response = need(client.call<protocol::delete_topics_response>(request));
  for (const auto& r : response.body.responses) {
    if (r.error_code != protocol::error_code::none) throw refused(name, r.error_code, r.error_message);
  }
}

void create_partitions(net::client& client, const std::vector<topic_growth>& topics, bool validate_only) {
  protocol::create_partitions_request request;
  request.timeout_ms = timeout_of(client);
  request.validate_only = validate_only;
  for (const auto& topic : topics) {
    auto& changed = request.topics.emplace_back();
    changed.name = topic.name;
    changed.count = topic.total;
    if (topic.assignment) {
      for (const auto& replicas : *topic.assignment) changed.assignments->push_back({replicas, {}});
    } else {
      changed.assignments.reset();
    }
  }
  const auto answered = need(client.call<protocol::create_partitions_response>(request));
  for (const auto& r : answered.body.results) {
    if (r.error_code != protocol::error_code::none) throw refused(topic_named(r.name), r.error_code, r.error_message);
  }
}

}  // namespace jackdaw::admin
