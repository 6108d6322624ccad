#include "broker_requests.hpp"

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/add_raft_voter.hpp"
#include "jackdaw/protocol/messages/broker_details.hpp"
#include "jackdaw/protocol/messages/update_raft_voter.hpp"

namespace jackdaw::broker {
namespace {

using protocol::broker_heartbeat_request;
using protocol::broker_registration_request;

constexpr std::int16_t registration_version = 4;
constexpr std::int16_t heartbeat_version = 1;
constexpr std::uint32_t details_tag = 10000;

template <class Message>
std::vector<std::byte> to_frame(const Message& message, std::int16_t version) {
  protocol::request_header header;
  header.api_version = version;
  auto frame = protocol::encode_request_frame(std::move(header), message);
  JD_ASSERT(frame, Message::message_name);
  return std::move(*frame);
}

auto encode_broker_details(const registration_request& r) {
  protocol::broker_details details;
  details.is_complement = r.is_complement;
  details.node_listener = r.registration.node_listener;
  details.voter_directory = r.voter_directory;
  details.kept_epoch = r.registration.kept_epoch;
  details.is_noted = r.registration.is_noted;
  details.noted_epoch = r.registration.noted_epoch;
  if (const auto& policy = r.registration.fast_failover) {
    details.fast_failover_version = policy->version;
    details.fast_failover_enabled = policy->enabled;
    details.fast_failover_excluded_topics = policy->excluded_topics;
  }
  if (r.registration.coordinator_settings) {
    for (const auto& [name, value] : *r.registration.coordinator_settings) {
      auto& setting = details.settings.emplace_back();
      setting.name = name;
      setting.value = value;
    }
  }
  return protocol::encode_message(details, 0);
}

std::vector<std::byte> encode_one(const registration_request& r) {
  broker_registration_request message;
  message.broker_id = r.registration.id;
  message.cluster_id = r.cluster_id;
  message.incarnation_id = r.registration.incarnation;
  for (const auto& e : r.registration.endpoints) {
    broker_registration_request::listener l;
    l.name = e.listener;
    l.host = e.host;
    l.port = e.port;
    l.security_protocol = e.security_protocol;
    message.listeners.push_back(std::move(l));
  }
  // Set also for a broker without a rack: the field isn't null by itself, and an empty name would be a rack to clients.
  message.rack.reset();
  if (r.registration.rack) message.rack = *r.registration.rack;
  message.log_dirs = r.registration.directories;
  for (const auto& f : r.registration.features) {
    auto& feature = message.features.emplace_back();
    feature.name = f.name;
    feature.min_supported_version = f.min;
    feature.max_supported_version = f.max;
  }
  message.previous_broker_epoch = r.registration.previous_epoch.value();
  const auto tag = encode_broker_details(r);
  message.unknown_tags.add({details_tag, tag});
  return to_frame(message, registration_version);
}

std::vector<std::byte> encode_one(const heartbeat_request& r) {
  broker_heartbeat_request message;
  message.broker_id = r.id;
  message.broker_epoch = r.epoch;
  message.current_metadata_offset = offset{r.seen.value()};
  message.want_fence = r.wants_fence;
  message.want_shut_down = r.wants_shutdown;
  return to_frame(message, heartbeat_version);
}

result<broker_answer> answer_to(const registration_request&, bytes_view frame) {
  const auto decoded = protocol::decode_response<protocol::broker_registration_response>(frame, registration_version);
  if (!decoded) return decoded.error();
  const auto& body = decoded->body;
  std::string why(protocol::name_of(body.error_code));
  if (const auto* reason_tag = body.unknown_tags.find(refusal_tag))
    why += ": " + std::string(as_text(reason_tag->value));
  if (body.error_code == protocol::error_code::cluster_authorization_failed)
    why += ": the broker's principal lacks the CLUSTER_ACTION permission. Add it to super.users on every node";
  broker_answer response{body.error_code, std::move(why), body.broker_epoch};
  response.supports_fast_failover = body.unknown_tags.find(fast_failover_tag) != nullptr;
  return response;
}

result<broker_answer> answer_to(const heartbeat_request&, bytes_view frame) {
  const auto decoded = protocol::decode_response<protocol::broker_heartbeat_response>(frame, heartbeat_version);
  if (!decoded) return decoded.error();
  const auto& body = decoded->body;
  return broker_answer{body.error_code, std::string(protocol::name_of(body.error_code)), broker_epoch{}, body.is_fenced,
                       body.should_shut_down};
}

}  // namespace

registration_request from_message(const broker_registration_request& message) {
  registration_request r;
  r.cluster_id = message.cluster_id;
  r.registration.id = message.broker_id;
  r.registration.incarnation = message.incarnation_id;
  for (const auto& l : message.listeners) {
    r.registration.endpoints.push_back({std::string(l.name), std::string(l.host), l.port, l.security_protocol});
  }
  if (message.rack) r.registration.rack = std::string(*message.rack);
  r.registration.directories = message.log_dirs;
  for (const auto& f : message.features)
    r.registration.features.push_back({std::string(f.name), f.min_supported_version, f.max_supported_version});
  r.registration.previous_epoch = broker_epoch{message.previous_broker_epoch};
  // An older program doesn't send them.
  const auto* tag = message.unknown_tags.find(details_tag);
  if (tag == nullptr) return r;
  if (const auto details = protocol::decode_message<protocol::broker_details>(tag->value, 0)) {
    r.is_complement = details->is_complement;
    r.registration.node_listener = details->node_listener;
    r.voter_directory = details->voter_directory;
    r.registration.kept_epoch = details->kept_epoch;
    r.registration.is_noted = details->is_noted;
    r.registration.noted_epoch = details->noted_epoch;
    if (details->fast_failover_version > 0) {
      r.registration.fast_failover = {details->fast_failover_version, details->fast_failover_enabled,
                                      details->fast_failover_excluded_topics};
    }
    auto& settings = r.registration.coordinator_settings.emplace();
    for (const auto& s : details->settings) settings.emplace(s.name, s.value);
  }
  return r;
}

namespace {

template <class Request>
Request voter_request(const server_info& server, const raft::voter& voter) {
  Request message;
  message.cluster_id = server.cluster_id;
  message.voter_id = voter.id;
  message.voter_directory_id = voter.directory;
  auto& l = message.listeners.emplace_back();
  l.name = "CONTROLLER";
  if (!server.config.controller_listeners.empty()) l.name = server.config.controller_listeners.front().name;
  l.host = voter.host;
  l.port = voter.port;
  return message;
}

}  // namespace

std::vector<std::byte> to_add_request(const server_info& server, const raft::voter& voter) {
  return to_frame(voter_request<protocol::add_raft_voter_request>(server, voter), 0);
}

std::vector<std::byte> to_update_request(const server_info& server, const raft::voter& voter) {
  return to_frame(voter_request<protocol::update_raft_voter_request>(server, voter), 0);
}

heartbeat_request from_message(const broker_heartbeat_request& message) {
  return {message.broker_id, message.broker_epoch, raft_index{message.current_metadata_offset.value()},
          message.want_fence, message.want_shut_down};
}

std::vector<std::byte> encode(const broker_request& request) {
  return std::visit([](const auto& r) { return encode_one(r); }, request);
}

result<broker_answer> decode_answer(const broker_request& request, bytes_view frame) {
  return std::visit([frame](const auto& r) { return answer_to(r, frame); }, request);
}

}  // namespace jackdaw::broker
