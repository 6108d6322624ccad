// Calls that this node may have to execute itself.
#include <algorithm>

#include "api_entry.hpp"
#include "context/calls.hpp"
#include "member/cluster_member.hpp"
#include "own_requests.hpp"
#include "reverse_call_server.hpp"
#include "shard_calls.hpp"

namespace jackdaw::broker {

namespace {

using frame_function = unique_function<void(bytes_view frame)>;

// The view is valid only during the callback.
frame_function with_owned_frame(environment::answer_function done) {
  return [then = std::move(done)](bytes_view frame) mutable {
    if (frame.empty()) return then(fail(errc::closed, "the request received no response"));
    auto copy = std::make_shared<buffer>(frame.size());
    std::ranges::copy(frame, copy->data());
    then(std::move(copy));
  };
}

void send_from_controller(shard_state& control_shard, broker_id to, std::vector<std::byte> frame,
                          environment::answer_function done) {
  auto* member = control_shard.metadata.get();
  const auto* broker = member == nullptr ? nullptr : member->committed()->find_broker(to);
  if (broker == nullptr) return fail_unsent(control_shard, std::move(done), "the broker is not registered");
  const auto at = member->peers().find_broker(*broker);
  if (at && member->peers().routes().connects_to(*at))
    return control_shard.peers.call(*at, peer_lane::relay, std::move(frame), std::move(done));
  member->liveness().broker_calls().call(to, bytes_view(frame).subspan(sizeof(std::int32_t)),
                                         with_owned_frame(std::move(done)));
}

task<frame_result> send_from_control_shard(shard_state& shard, broker_id to, std::vector<std::byte> frame) {
  co_return co_await wait_on_control_shard<frame_result>(shard, [&](shard_state& there, auto done) {
    send_from_controller(there, to, std::move(frame), std::move(done));
  });
}

bool is_sent_by_controllers(const api_entry& api, std::int16_t version) {
  using protocol::api_key;
  return version >= api.version_min && version <= api.version_max &&
         (api.key == api_key::write_txn_markers || api.key == api_key::get_replica_log_info ||
          api.key == api_key::list_offsets || api.key == api_key::sample_logs || api.key == api_key::prepare_handover ||
          api.key == api_key::describe_log_dirs || api.key == api_key::alter_replica_log_dirs);
}

}  // namespace

void shard_state::send_to_this_node(const asker* sender, outgoing_call out) {
  const asker self;
  ask_here(*this, sender != nullptr ? *sender : self, out.version, out.message, with_owned_frame(std::move(out.done)));
}

void shard_state::send_to_broker(broker_id id, outgoing_call out) {
  const auto state = metadata ? metadata->committed() : image;
  const auto* broker = state->find_broker(id);
  if (broker == nullptr) return fail_unsent(*this, std::move(out.done), "the broker is not registered");
  if (config().is_broker) {
    if (id == node_id()) return send_to_this_node(nullptr, std::move(out));
    const auto address = node_address_of(*broker);
    if (!address) return fail_unsent(*this, std::move(out.done), "the broker's address is unknown");
    return to_node(*address, peer_lane::relay).send(*this, std::move(out));
  }
  auto frame = request_frame(out.version, out.message);
  if (!frame) return fail_unsent(*this, std::move(out.done), frame.error().detail);
  if (metadata) return send_from_controller(*this, id, std::move(*frame), std::move(out.done));
  tasks.spawn(then_call(send_from_control_shard(*this, id, std::move(*frame)), std::move(out.done)));
}

void serve_reverse_call(shard_state& control_shard, bytes_view request, frame_function done) {
  protocol::reader in(request);
  const auto header = protocol::decode_request_header(in);
  const auto* api = header ? control_shard.find_api(header->api_key) : nullptr;
  if (api == nullptr || !is_sent_by_controllers(*api, header->api_version) || !control_shard.config().is_broker)
    return done({});
  if (control_shard.held.is_holding() && waits_for_readiness(*api, *header, request.subspan(in.position())))
    return done({});
  execute_request(control_shard, {}, request, [done = std::move(done)](const reply& response) mutable {
    done(response.what == reply::action::send ? response.bytes.view().subspan(sizeof(std::int32_t)) : bytes_view{});
  });
}

}  // namespace jackdaw::broker
