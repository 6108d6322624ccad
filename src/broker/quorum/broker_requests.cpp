#include "broker_requests.hpp"

#include "context/calls.hpp"
#include "jackdaw/protocol/messages/broker_details.hpp"

namespace jackdaw::broker {
namespace {

using protocol::broker_heartbeat_request;
using protocol::broker_registration_request;

constexpr std::uint32_t details_tag = 10000;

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
    details.incomplete_topics = policy->incomplete_topics;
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

// The message has views into both arguments.
broker_registration_request registration_message(const registration_request& r, bytes_view details) {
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
  message.unknown_tags.add({details_tag, details});
  return message;
}

task<result<broker_answer>> send_registration(shard_context& shard, registration_request r) {
  const auto details = encode_broker_details(r);
  const auto message = registration_message(r, details);
  const auto decoded = co_await call(shard, to_controller(), message);
  if (!decoded) co_return decoded.error();
  const auto& body = decoded->body;
  std::string why(protocol::name_of(body.error_code));
  if (const auto* reason_tag = body.unknown_tags.find(refusal_tag))
    why += ": " + std::string(as_text(reason_tag->value));
  if (body.error_code == protocol::error_code::cluster_authorization_failed)
    why += ": the broker's principal lacks the CLUSTER_ACTION permission. Add it to super.users on every node";
  co_return broker_answer{body.error_code, std::move(why), body.broker_epoch};
}

task<result<broker_answer>> send_heartbeat(shard_context& shard, heartbeat_request r) {
  broker_heartbeat_request message;
  message.broker_id = r.id;
  message.broker_epoch = r.epoch;
  message.current_metadata_offset = offset{r.seen.value()};
  message.want_fence = r.wants_fence;
  message.want_shut_down = r.wants_shutdown;
  const auto decoded = co_await call(shard, to_controller(), message);
  if (!decoded) co_return decoded.error();
  const auto& body = decoded->body;
  co_return broker_answer{body.error_code, std::string(protocol::name_of(body.error_code)), broker_epoch{},
                          body.is_fenced, body.should_shut_down};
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
                                      details->fast_failover_excluded_topics, details->incomplete_topics};
    }
    auto& settings = r.registration.coordinator_settings.emplace();
    for (const auto& s : details->settings) settings.emplace(s.name, s.value);
  }
  return r;
}

heartbeat_request from_message(const broker_heartbeat_request& message) {
  return {message.broker_id, message.broker_epoch, raft_index{message.current_metadata_offset.value()},
          message.want_fence, message.want_shut_down};
}

task<result<broker_answer>> send_broker_request(shard_context& shard, broker_request request) {
  if (const auto* heartbeat = std::get_if<heartbeat_request>(&request)) return send_heartbeat(shard, *heartbeat);
  return send_registration(shard, std::get<registration_request>(std::move(request)));
}

}  // namespace jackdaw::broker
