#include "delegation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "delegation_events.hpp"
#include "delegation_rules.hpp"
#include "dispatch.hpp"
#include "envelope.hpp"
#include "forwarding.hpp"
#include "jackdaw/base/node_listeners.hpp"
#include "own_requests.hpp"

namespace jackdaw::broker {
namespace {

// The console shows the addresses that clients use, but Metadata omits a broker that lacks the listener.
std::string listener_for_delegated(const shard_state& shard) {
  const auto& brokers = shard.image->brokers();
  for (const auto& listener : shard.server().advertised_listeners) {
    const auto has_listener = [&](const auto& b) {
      return std::ranges::count(b.value->endpoints, listener.name, &metadata::broker_endpoint::listener) != 0;
    };
    if (use_of(shard.config(), listener.name) == listener_use::clients &&
        std::all_of(brokers.begin(), brokers.end(), has_listener))
      return listener.name;
  }
  return shard.config().inter_broker_listener;
}

// Empty if the request can be executed.
std::string delegation_rejection(const shard_state& shard, const principal& identity, bytes_view encoded) {
  if (identity.type == node_principal_type) return "a request cannot be delegated on behalf of a node";
  if (!shard.config().is_broker || shard.held.is_first()) return "the node is not serving clients";
  const auto traits = traits_of_request(encoded, shard.find_api);
  if (!traits) return traits.error().detail;
  // The broker may have lost its leaderships. Stale reads are still useful for diagnosis.
  if (traits->may_change && shard.held.is_holding())
    return "the broker is waiting for current metadata from the active controller; try again";
  // Kafka's error would not tell the user that nothing was changed.
  const auto outage = shard.forwarding->outage().since();
  const bool needs_controller = shard.find_api(load_be<std::int16_t>(encoded.data()))->by != answerer::this_broker;
  if (traits->may_change && needs_controller && outage && shard.now.steady >= *outage + delegated_wait_max)
    return "the cluster has no active controller";
  return {};
}

// There is no connection to mute, so the next request is rejected instead.
bool exceeds_produce_quota(const request& r) {
  auto& quotas = r.home().quotas;
  return r.api().key == protocol::api_key::produce && quotas.are_set() &&
         quotas.wait_before(*r.client(), r.client_id(), security::quota_kind::produce, 0) > 0;
}

error delegation_error(broker_id by, std::string_view reason) {
  return fail(errc::unsupported, fmt::format("broker {} rejected the request: {}", by.value(), reason));
}

result<delegated_response> from_local_reply(broker_id self, reply local) {
  if (local.what != reply::action::send) return delegation_error(self, local.reason);
  for (auto& s : local.slices) s.at -= sizeof(std::int32_t);
  const auto owner = std::make_shared<buffer>(std::move(local.bytes));
  return delegated_response{owner, owner->view().subspan(sizeof(std::int32_t)), std::move(local.slices),
                            local.mute_for};
}

result<delegated_response> from_peer_frame(broker_id peer, const result<std::shared_ptr<buffer>>& frame) {
  using protocol::error_code;
  if (!frame) return frame.error();
  const auto inner = from_envelope((*frame)->view());
  if (!inner) return fail(errc::closed, inner.error().detail);
  if (inner->error == error_code::none)
    return delegated_response{*frame, inner->bytes, {}, duration_of_ms(inner->mute_ms)};
  if (!inner->rejection.empty()) return delegation_error(peer, inner->rejection);
  if (inner->error == error_code::cluster_authorization_failed)
    return delegation_error(peer, "the inter-broker principal lacks CLUSTER_ACTION; add it to super.users");
  return delegation_error(peer, protocol::name_of(inner->error));
}

result<peer_address> address_for_delegated(const shard_state& shard, broker_id id) {
  const auto unavailable = [id](std::string_view state) {
    return fail(errc::unreachable, fmt::format("broker {} {}", id.value(), state));
  };
  const auto* found = shard.image->find_broker(id);
  if (found == nullptr) return unavailable("is not registered");
  if (found->fenced) return unavailable("is fenced");
  if (found->unreachable) return unavailable("is unreachable");
  if (found->is_omitted()) return unavailable("is not responding");
  auto address = shard.node_address_of(*found);
  if (!address) return unavailable("does not have this broker's inter.broker.listener.name");
  return std::move(*address);
}

}  // namespace

void execute_delegated(shard_state& shard, authenticated_identity identity, std::string_view address,
                       bytes_view encoded, const request* envelope, reply_sink done) {
  if (auto reason = delegation_rejection(shard, identity.user, encoded); !reason.empty())
    return done(reply::close_connection(std::move(reason)));
  connection_info info;
  info.peer_address = address;
  const asker user{shard.caller_on(info, std::move(identity), {}), {}, info.peer_address};
  auto r = make_request(shard, user, encoded, with_delegated_events(shard, user.from, encoded, std::move(done)));
  if (envelope != nullptr && r->notes() != nullptr) note_forwarder(*r, *envelope);
  r->client()->is_delegated = true;
  r->client()->info.listener = listener_for_delegated(shard);
  if (exceeds_produce_quota(*r)) r->refuse_with(protocol::error_code::throttling_quota_exceeded);
  shard.work.begins(r->api().name, r->begun());
  const auto* entry = shard.find_api(static_cast<std::int16_t>(r->api().key));
  dispatch(std::move(r), *entry);
}

void route_delegated(shard_state& shard, const delegated_request& delegated, delegated_sink done) {
  const auto& user = delegated.caller;
  const auto to = delegated.to;
  const auto encoded = bytes_view(delegated.frame).subspan(sizeof(std::int32_t));
  const auto found = shard.caller_of(user);
  if (!found) return done(delegation_error(shard.node_id(), found.error().detail));
  const auto& from = *found;
  if (to == shard.node_id()) {
    return execute_delegated(
        shard, identity_of_caller(*from), user.address, encoded, nullptr,
        [to, done = std::move(done)](reply local) mutable { done(from_local_reply(to, std::move(local))); });
  }
  const auto address = address_for_delegated(shard, to);
  if (!address) return done(address.error());
  auto frame = to_delegating_envelope(shard, *from, user.address, encoded);
  // The peer would close the connection, which all console users share.
  if (std::cmp_greater(frame.size(), shard.config().socket_request_max_bytes))
    return done(delegation_error(shard.node_id(), "it exceeds socket.request.max.bytes"));
  const bool is_fetch = load_be<std::int16_t>(encoded.data()) == static_cast<std::int16_t>(protocol::api_key::fetch);
  shard.peers.call(*address, is_fetch ? peer_lane::console_fetch : peer_lane::console, std::move(frame),
                   [to, done = std::move(done)](const result<std::shared_ptr<buffer>>& response) mutable {
                     done(from_peer_frame(to, response));
                   });
}

}  // namespace jackdaw::broker
