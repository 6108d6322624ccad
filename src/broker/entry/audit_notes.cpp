#include "audit_notes.hpp"

#include <algorithm>
#include <span>

#include "admission.hpp"
#include "jackdaw/metadata/records.hpp"
#include "jackdaw/protocol/messages/call_schema_registry.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/messages/share_fetch.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "jackdaw/registry/rest_interface.hpp"
#include "request.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

audit::outcome audit_outcome_of(protocol::error_code error) noexcept {
  switch (error) {
    case protocol::error_code::none: return audit::outcome::success;
    case protocol::error_code::topic_authorization_failed:
    case protocol::error_code::group_authorization_failed:
    case protocol::error_code::cluster_authorization_failed:
    case protocol::error_code::transactional_id_authorization_failed:
    case protocol::error_code::delegation_token_authorization_failed:
    case protocol::error_code::delegation_token_request_not_allowed:
    case protocol::error_code::delegation_token_owner_mismatch:
    case protocol::error_code::unsupported_sasl_mechanism:
    case protocol::error_code::illegal_sasl_state: return audit::outcome::denied;
    default: return audit::outcome::failed;
  }
}

audit_notes::entry& audit_notes::add(std::string_view type, std::string_view name, protocol::error_code error,
                                     bool is_result) {
  const bool is_same_name = !entries.empty() && name_of(entries.back()) == name;
  const auto name_at = is_same_name ? entries.back().name_at : names.size();
  if (!is_same_name) names.append(name);
  entries.push_back(
      {.type = type, .name_at = name_at, .name_size = name.size(), .error = error, .is_result = is_result});
  return entries.back();
}

void audit_notes::fail(protocol::error_code error) noexcept {
  if (about.error == protocol::error_code::none) about.error = error;
}

void audit_notes::fail_entry(protocol::error_code error) noexcept {
  // The denied entry has its own note, and must not hide the entries that were allowed.
  if (!about.has_denial || audit_outcome_of(error) != audit::outcome::denied) fail(error);
}

void audit_notes::clear() noexcept {
  about = {};
  entries.clear();
  names.clear();
  forwarder.clear();
  route.clear();
  last_offset_deltas.clear();
}

std::size_t audit_notes::capacity_bytes() const noexcept {
  return sizeof(audit_notes) + entries.capacity() * sizeof(entry) + names.capacity() + forwarder.capacity() +
         route.capacity() + last_offset_deltas.capacity() * sizeof(std::int32_t);
}

namespace {

// clang-format off
constexpr std::string_view registry_words[] = {
    "subjects", "schemas", "ids", "guids", "versions", "schema", "config", "mode", "compatibility", "referencedby",
    "types", "contexts", "metadata", "tags", "v1", "id", "version"};
// clang-format on

struct registry_route {
  std::string operation;  // "GET /subjects/*/versions/*": names are replaced, so that there are few operations
  std::string_view resource_type = {};
  std::string_view resource_name = {};  // a view of a segment
};

std::string_view audit_type_of_config(std::int8_t config_resource_type) noexcept {
  switch (static_cast<metadata::config_resource>(config_resource_type)) {
    case metadata::config_resource::topic: return "topic";
    case metadata::config_resource::group: return "group";
    case metadata::config_resource::broker: return "broker";
    case metadata::config_resource::broker_logger: return "broker_logger";
    case metadata::config_resource::client_metrics: return "client_metrics";
  }
  return "unknown";
}

registry_route registry_route_of(std::string_view method, std::span<const std::string> segments) {
  constexpr std::size_t segments_max = 8;
  registry_route route{std::string(method) + ' '};
  std::string_view previous;
  for (const std::string_view segment : segments.first(std::min(segments.size(), segments_max))) {
    const bool is_subject = previous == "subjects" || previous == "config" || previous == "mode";
    const bool is_schema = previous == "ids" || previous == "guids";
    if (is_subject || is_schema) {
      route.resource_type = is_subject ? "subject" : "schema";
      route.resource_name = segment;
    }
    const bool is_word = !is_subject && !is_schema && std::ranges::count(registry_words, segment) != 0;
    previous = is_word ? segment : std::string_view("*");
    route.operation.append("/").append(previous);
  }
  if (segments.empty()) route.operation += '/';
  return route;
}

audit_notes::entry& add_topic_note(const request& r, std::string_view name, const uuid& id,
                                   protocol::error_code error) {
  auto& notes = *r.notes();
  if (!name.empty() || id.is_zero()) return notes.add("topic", name, error, true);
  if (const auto* topic = r.home().image->find_topic(id)) return notes.add("topic", topic->name(), error, true);
  return notes.add("topic_id", to_string(id), error, true);
}

}  // namespace

void note_forwarder(const request& r, const request& outer) {
  r.notes()->forwarder.assign(outer.from().name).append(" at ").append(outer.from().host);
}

void note_topic_result(const request& r, std::string_view name, const uuid& id, protocol::error_code error) {
  if (!r.notes()->about.is_follower) add_topic_note(r, name, id, error);
}

void note_config_result(const request& r, std::int8_t type, std::string_view name, protocol::error_code error) {
  note_result(r, audit_type_of_config(type), name, error);
}

void note_result(const request& r, std::string_view type, std::string_view name, protocol::error_code error) {
  r.notes()->add(type, name, error, true);
}

// Also for a follower, because a client with CLUSTER_ACTION can imitate one.
void note_offsets(const request& r, const uuid& topic, audit::offset_range range) {
  add_topic_note(r, {}, topic, protocol::error_code::none).range = range;
}

void note_request(const request&, audit_notes& notes, const protocol::produce_request& message) {
  notes.last_offset_deltas.clear();
  for (const auto& topic : message.topic_data) {
    for (const auto& part : topic.partition_data) {
      const bool has_batch = part.records && part.records->size >= protocol::batch_header_bytes;
      notes.last_offset_deltas.push_back(
          has_batch ? protocol::batch_view(bytes_view{part.records->data, part.records->size}).last_offset_delta() : 0);
    }
  }
}

// Any client can send a replica ID. A follower also uses a listener for nodes, has CLUSTER_ACTION, and sends the epoch
// of its current registration.
void note_request(const request& r, audit_notes& notes, const protocol::fetch_request& message) {
  const auto& replica = message.replica_state;
  const auto* from = r.came_directly() && replica.replica_id != broker_id{-1} ? r.client() : nullptr;
  if (from == nullptr) return;
  const auto& shard = r.home();
  const auto* registered = shard.image->find_broker(replica.replica_id);
  const bool is_registered =
      registered != nullptr && registered->epoch == replica.replica_epoch && replica.replica_id != shard.node_id();
  notes.about.is_follower = (is_registered || r.from().identity.type == node_principal_type) &&
                            why_no_node(shard, *from, shard.now.steady).empty();
}

void note_request(const request&, audit_notes& notes, const protocol::call_schema_registry_request& message) {
  registry::rest_call call;
  call.method = message.method;
  call.segments.assign(message.segments.begin(), message.segments.end());
  notes.about.is_change = registry::may_change(call);
  auto route = registry_route_of(call.method, call.segments);
  notes.route = std::move(route.operation);
  if (!route.resource_type.empty())
    notes.add(route.resource_type, route.resource_name, protocol::error_code::none, false);
}

// The response lists the partitions in the order of the request, followed by the denied ones.
void note_response(const request& r, audit_notes& notes, const protocol::produce_response& message) {
  std::size_t at = 0;
  for (const auto& topic : message.responses) {
    for (const auto& part : topic.partition_responses) {
      auto& added = add_topic_note(r, topic.name, topic.topic_id, part.error_code);
      const bool was_appended = at < notes.last_offset_deltas.size() && part.base_offset.value() >= 0 &&
                                audit_outcome_of(part.error_code) != audit::outcome::denied;
      if (was_appended)
        added.range = {part.index, part.base_offset, offset{part.base_offset.value() + notes.last_offset_deltas[at]}};
      ++at;
    }
  }
}

void note_response(const request& r, audit_notes& notes, const protocol::share_fetch_response& message) {
  notes.fail(message.error_code);
  note_results(r, notes, message.responses);
  for (const auto& topic : message.responses) {
    for (const auto& part : topic.partitions) {
      for (const auto& acquired : part.acquired_records)
        note_offsets(r, topic.topic_id, {part.partition_index, acquired.first_offset, acquired.last_offset});
    }
  }
}

void note_response(const request&, audit_notes& notes, const protocol::call_schema_registry_response& message) {
  constexpr std::int32_t not_found = 404;
  notes.fail(message.error_code);
  notes.about.http_status = message.status;
  // protocol::registry_inquiry repeats this call at the active controller.
  notes.about.is_recorded_elsewhere = message.status == not_found && !message.is_newest;
}

}  // namespace jackdaw::broker
