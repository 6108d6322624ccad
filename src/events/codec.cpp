#include "jackdaw/events/codec.hpp"

#include "jackdaw/events/named_event.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/cluster_events.hpp"
#include "jackdaw/protocol/messages/cluster_events_query.hpp"

namespace jackdaw::events {

std::vector<std::byte> encode(const event_list& list) {
  protocol::cluster_events message;
  for (const auto& e : list) {
    auto& entry = message.events.emplace_back();
    entry.type = info_of(e.type).name;
    entry.time_ms = e.time.value;
    entry.metadata_index = e.id.index.value();
    entry.sequence = e.id.sequence;
    for (const auto& f : e.fields) {
      auto& attribute = entry.attributes.emplace_back();
      attribute.key = f.key;
      if (const auto* text = std::get_if<std::string>(&f.value)) {
        attribute.text = *text;
      } else {
        attribute.number = std::get<std::int64_t>(f.value);
      }
    }
  }
  return protocol::encode_message(message, 0);
}

result<std::vector<named_event>> decode_named_events(bytes_view bytes) {
  // The allowance for client requests is too small for the events of a mass change.
  protocol::reader in(bytes, protocol::reader::trusted_allowance_bytes(bytes.size()));
  const auto message = protocol::decode_message<protocol::cluster_events>(in, 0);
  if (!message) return message.error();
  std::vector<named_event> list;
  for (const auto& entry : message->events) {
    auto& e = list.emplace_back();
    e.type = entry.type;
    e.time = {entry.time_ms};
    e.id = {raft_index{entry.metadata_index}, entry.sequence};
    e.fields.reserve(entry.attributes.size());
    for (const auto& attribute : entry.attributes) {
      e.fields.push_back({std::string(attribute.key), attribute.number});
      if (attribute.text) e.fields.back().value = std::string(*attribute.text);
    }
  }
  return list;
}

result<event_list> decode_events(bytes_view bytes) {
  auto decoded = decode_named_events(bytes);
  if (!decoded) return decoded.error();
  event_list list;
  for (auto& named : *decoded) {
    const auto* known = find_type(named.type);
    if (known == nullptr) continue;
    auto& e = list.emplace_back(known->type);
    e.time = named.time;
    e.id = named.id;
    e.fields = std::move(named.fields);
  }
  return list;
}

std::vector<std::byte> encode(const query& q) {
  protocol::cluster_events_query message;
  message.since_ms = q.since.value;
  message.topic = q.topic;
  message.group = q.group;
  message.limit = q.limit;
  return protocol::encode_message(message, 0);
}

result<query> decode_query(bytes_view bytes) {
  const auto message = protocol::decode_message<protocol::cluster_events_query>(bytes, 0);
  if (!message) return message.error();
  return query{.since = {message->since_ms},
               .topic = std::optional<std::string>(message->topic),
               .group = std::optional<std::string>(message->group),
               .limit = message->limit};
}

}  // namespace jackdaw::events
