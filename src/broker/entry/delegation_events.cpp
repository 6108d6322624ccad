#include "delegation_events.hpp"

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/produce.hpp"

namespace jackdaw::broker {
namespace {

events::event_list produce_events(const metadata::image& image, bytes_view frame, std::int16_t version) {
  const auto response = protocol::decode_response<protocol::produce_response>(frame, version);
  if (!response) return {};
  events::event_list list;
  for (const auto& topic : response->body.responses) {
    const auto* by_id = image.find_topic(topic.topic_id);
    for (const auto& row : topic.partition_responses) {
      if (row.error_code != protocol::error_code::none) continue;
      list.emplace_back(events::event_type::records_produced)
          .with("topic", by_id != nullptr ? std::string_view(by_id->name()) : topic.name)
          .with("partition", row.index.value())
          .with("offset", row.base_offset.value());
    }
  }
  return list;
}

events::event_list fencing_events(std::string_view transactional_id, bytes_view frame, std::int16_t version) {
  const auto response = protocol::decode_response<protocol::init_producer_id_response>(frame, version);
  if (!response || response->body.error_code != protocol::error_code::none) return {};
  return {events::event(events::event_type::producer_fenced).with("transactional_id", transactional_id)};
}

}  // namespace

reply_sink with_delegated_events(shard_state& shard, const caller_ptr& user, bytes_view encoded, reply_sink done) {
  protocol::reader in(encoded);
  const auto header = protocol::decode_request_header(in);
  if (!header) return done;
  const auto version = header->api_version;
  std::string fenced_id;
  if (header->api_key == protocol::init_producer_id_request::api_key) {
    if (const auto message = protocol::decode_message<protocol::init_producer_id_request>(in, version))
      fenced_id = message->transactional_id.value_or("");
  }
  if (fenced_id.empty() && header->api_key != protocol::produce_request::api_key) return done;
  return [&shard, user, version, fenced_id, done = std::move(done)](reply response) mutable {
    if (response.what == reply::action::send) {
      const auto frame = response.bytes.view().subspan(sizeof(std::int32_t));
      auto list =
          fenced_id.empty() ? produce_events(*shard.image, frame, version) : fencing_events(fenced_id, frame, version);
      for (auto& e : list)
        shard.report_event(e.with(events::origin{user->name, user->host, events::console_client_id}));
    }
    done(std::move(response));
  };
}

}  // namespace jackdaw::broker
