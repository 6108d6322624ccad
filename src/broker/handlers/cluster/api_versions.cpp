// ApiVersions (KIP-35, KIP-511, KIP-584, KIP-1242): the versions of apis that this broker answers, and the cluster's
// feature levels.
#include <algorithm>

#include "entry/api_entry.hpp"
#include "entry/peer_messages.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/protocol/controller_status.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::broker {
namespace {

using protocol::api_versions_request;
using protocol::api_versions_response;
using protocol::error_code;

bool is_alphanumeric(char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

// KIP-511: letters, digits, '-' and '.', beginning and ending with a letter or digit.
bool is_software_name(std::string_view text) {
  return !text.empty() && is_alphanumeric(text.front()) && is_alphanumeric(text.back()) &&
         std::all_of(text.begin(), text.end(), [](char c) { return is_alphanumeric(c) || c == '-' || c == '.'; });
}

// KIP-1242: a client names the broker that it wants by cluster and node, or not at all.
bool is_half_addressed(const api_versions_request& asked) {
  return asked.cluster_id.has_value() != (asked.node_id != broker_id{-1});
}

// Whether the client wanted another broker, say because this one has got its port meanwhile: the client has to begin
// anew with the addresses that it was configured with.
bool is_misrouted(const api_versions_request& asked, const shard_state& shard) {
  return asked.cluster_id && (*asked.cluster_id != shard.server().cluster_id || asked.node_id != shard.node_id());
}

// Clients that are told of the telemetry apis ask for an instance id, and some say so on their console. Like Kafka
// without a reporter of client metrics, a broker that wants no metrics doesn't name these apis.
bool is_about_telemetry(const api_entry& e) {
  return e.key == protocol::api_key::get_telemetry_subscriptions || e.key == protocol::api_key::push_telemetry;
}

// Apis for nodes are named only on controllers' listeners, where nodes ask.
bool is_advertised(const api_entry& e, const connection& to, const shard_state& shard) {
  if (to.is_for_controller) return is_answered_on(e, to);
  if (e.callers == audience::recovery) return to.is_recovery_only;
  if (e.callers == audience::tools) return to.software_name == protocol::own_software_name;
  return e.callers == audience::clients && (shard.telemetry.wants_any() || !is_about_telemetry(e));
}

api_versions_response::api_version version_row(const api_entry& e) {
  api_versions_response::api_version row;
  row.api_key = static_cast<std::int16_t>(e.key);
  row.min_version = e.advertised_min;
  row.max_version = e.version_max;
  return row;
}

void add_features(api_versions_response& answer, const shard_state& shard, std::int16_t version) {
  for (const auto& f : controller::supported_features()) {
    // Older clients can't read a lowest level of 0 (KIP-1022).
    if (f.min == 0 && version < 4) continue;
    auto& row = answer.supported_features.emplace_back();
    row.name = f.name;
    row.min_version = f.min;
    row.max_version = f.max;
  }
  answer.finalized_features_epoch = shard.image->position().index.value();
  for (const auto& [name, level] : shard.image->features()) {
    auto& row = answer.finalized_features.emplace_back();
    row.name = name;
    row.min_version_level = row.max_version_level = level;
  }
}

protocol::controller_status controller_status_on(const shard_state& shard) {
  using enum protocol::controller_status;
  if (shard.controller.id != broker_id{}) return known;
  return shard.held.is_first() ? absent_since_startup : absent;
}

}  // namespace

void handle_api_versions(request_ptr r) {
  api_versions_response answer;
  const auto* self = r->home().find_api(api_versions_request::api_key);
  if (r->version() < self->version_min || r->version() > self->version_max) {
    // The client can't know yet which versions this broker answers, so the answer is in the oldest one and names only
    // this api.
    answer.error_code = error_code::unsupported_version;
    answer.api_keys.push_back(version_row(*self));
    r->respond_as(0, answer);
    return;
  }
  api_versions_request asked;
  if (!r->decode(asked)) return;
  const bool is_named_well =
      is_software_name(asked.client_software_name) && is_software_name(asked.client_software_version);
  if ((r->version() >= 3 && !is_named_well) || is_half_addressed(asked)) {
    answer.error_code = error_code::invalid_request;
    r->respond(answer);
    return;
  }
  if (is_misrouted(asked, r->home())) {
    answer.error_code = error_code::rebootstrap_required;
    // Only this side knows both identities, so its log explains a misconfigured node.
    if (protocol::is_node_software(asked.client_software_name, asked.client_software_version))
      r->close_after_answer(identity_mismatch(r->home(), *asked.cluster_id, asked.node_id));
    r->respond(answer);
    return;
  }
  auto* c = r->client();
  if (c == nullptr) return;
  c->api_versions_version = r->version();
  if (r->version() >= 3) {
    c->software_name = asked.client_software_name;
    c->software_version = asked.client_software_version;
  }
  for (const auto& e : r->home().apis) {
    if (is_advertised(e, *c, r->home())) answer.api_keys.push_back(version_row(e));
  }
  if (r->version() >= 3) add_features(answer, r->home(), r->version());
  const auto status = static_cast<std::byte>(controller_status_on(r->home()));
  if (asked.unknown_tags.find(protocol::controller_status_tag) != nullptr)
    answer.unknown_tags.add({protocol::controller_status_tag, bytes_view(&status, 1)});
  r->respond(answer);
}

}  // namespace jackdaw::broker
