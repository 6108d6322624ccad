#include "dispatch.hpp"

#include "admission.hpp"
#include "forwarding.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::broker {
namespace {

// Any client can choose the client ID, so it applies only to what brokers send on that lane.
bool is_from_relay_lane(const request& r, const connection& from) {
  if (r.client_id() != relay_client_id || !r.came_directly()) return false;
  const auto& shard = r.home();
  if (shard.image->brokers().size() < 2 || !why_no_node(shard, from, shard.now.steady).empty()) return false;
  using protocol::api_key;
  const auto key = r.api().key;
  if (key == api_key::fetch) {
    protocol::fetch_request comparison;
    return r.peek(comparison) && (comparison.max_wait_ms <= 0 || comparison.min_bytes <= 0);
  }
  return key == api_key::produce || key == api_key::list_offsets || key == api_key::write_txn_markers ||
         key == api_key::get_replica_log_info || key == api_key::describe_producers || key == api_key::sample_logs ||
         key == api_key::prepare_handover;
}

// Throttling mutes the whole connection, so one throttled request of a node would delay replication or transaction
// markers. A broker that relays a client's request has charged that client's quota.
bool is_inter_node_request(const request& r, const connection& from) {
  if (!r.came_directly()) return false;
  const auto key = r.api().key;
  const bool is_handshake =
      r.client_id() == "node" && (key == protocol::api_key::api_versions || client_login::is_part_of(key));
  // The principal is still unknown. Kafka applies no request quota before authentication either.
  if (is_handshake && from.is_for_nodes && from.login && !from.login->is_in()) return true;
  const bool claims_node = protocol::is_node_software(from.software_name, from.software_version);
  return (is_handshake || claims_node) && why_no_node(r.home(), from, r.home().now.steady).empty();
}

}  // namespace

bool is_group_heartbeat(protocol::api_key key) {
  using protocol::api_key;
  return key == api_key::heartbeat || key == api_key::consumer_group_heartbeat ||
         key == api_key::share_group_heartbeat || key == api_key::streams_group_heartbeat;
}

void dispatch(request_ptr r, const api_entry& entry) {
  auto* from = r->client();
  if (from == nullptr) return;
  if (is_group_heartbeat(r->api().key)) from->has_group_heartbeats = true;
  if (!survives_reconnect(r->api().key)) from->must_stay_open = true;
  if (r->api().key == protocol::api_key::txn_offset_commit) from->has_transactions = true;
  if (r->api().key == protocol::api_key::metadata) from->metadata_requested = r->home().now.steady;
  if (is_from_relay_lane(*r, *from)) r->let_others_pass();
  if (is_inter_node_request(*r, *from)) {
    r->skip_quotas();
    r->home().quotas.end_request();
  }
  // On a controller's listener no request is forwarded: a controller that isn't the active one says so, as Kafka's do.
  const bool is_ours = entry.by == answerer::this_broker || from->is_for_controller ||
                       (entry.stays_here != nullptr && entry.stays_here(*r));
  if (is_ours) return entry.handle(std::move(r));
  auto& forwarding = *r->home().forwarding;
  forwarding.pass_on(std::move(r), entry);
}

}  // namespace jackdaw::broker
