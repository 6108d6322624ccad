#include "held_requests.hpp"

#include <algorithm>

#include "api_entry.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/messages/sasl_handshake.hpp"
#include "jackdaw/security/sasl.hpp"

namespace jackdaw::broker {
namespace {

bool is_of_replica(std::int16_t version, bytes_view body) {
  protocol::reader in(body);
  protocol::fetch_request fetch;
  fetch.decode(in, version);
  return in.ok() && (fetch.replica_id.value() >= 0 || fetch.replica_state.replica_id.value() >= 0);
}

// Users of SCRAM and delegation tokens are part of the cluster's state, all others of this node's settings.
bool needs_known_users(std::int16_t version, bytes_view body) {
  protocol::reader in(body);
  protocol::sasl_handshake_request asked;
  asked.decode(in, version);
  return in.ok() && security::scram_mechanism_named(asked.mechanism).has_value();
}

}  // namespace

bool waits_for_readiness(const api_entry& api, const protocol::request_header& header, bytes_view body) {
  using protocol::api_key;
  if (api.callers == audience::nodes || api.callers == audience::recovery || api.key == api_key::api_versions)
    return false;
  if (api.key == api_key::sasl_handshake) return needs_known_users(header.api_version, body);
  if (api.key == api_key::sasl_authenticate) return false;  // its handshake has waited
  return api.key != protocol::api_key::fetch || !is_of_replica(header.api_version, body);
}

bool is_group_liveness_request(const api_entry& api) {
  using protocol::api_key;
  return api.key == api_key::heartbeat || api.key == api_key::consumer_group_heartbeat ||
         api.key == api_key::share_group_heartbeat || api.key == api_key::streams_group_heartbeat ||
         api.key == api_key::find_coordinator;
}

bool is_unreplicated_write(const api_entry& api, const protocol::request_header& header, bytes_view body) {
  if (api.key != protocol::api_key::produce) return false;
  protocol::reader in(body);
  protocol::produce_request produce;
  produce.decode(in, header.api_version);
  return in.ok() && (produce.acks == 0 || produce.acks == 1);
}

void held_requests::disconnect(connection_id id, const std::string& reason) {
  // Replies take effect in request order.
  const auto first = std::ranges::find(requests_, id, &one::connection);
  if (first == requests_.end()) return;
  auto sink = std::move(first->sink);
  forget(id);
  sink(reply::close_connection(reason));
}

}  // namespace jackdaw::broker
