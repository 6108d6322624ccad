#include "broker_calls.hpp"

#include "api_entry.hpp"
#include "member/cluster_member.hpp"
#include "own_requests.hpp"
#include "shard_calls.hpp"

namespace jackdaw::broker {

namespace {

using frame_function = unique_function<void(bytes_view frame)>;

void send_to_broker(shard_state& shard, const std::optional<peer_address>& to, std::vector<std::byte> frame,
                    frame_function done) {
  if (!to) return done({});
  shard.peers.call(*to, peer_lane::relay, std::move(frame),
                   [done = std::move(done)](const result<std::shared_ptr<buffer>>& came) mutable {
                     done(came ? (*came)->view() : bytes_view{});
                   });
}

void send_from_controller(shard_state& control_shard, broker_id to, std::vector<std::byte> frame, frame_function done) {
  auto* member = control_shard.metadata.get();
  const auto* broker = member == nullptr ? nullptr : member->committed()->find_broker(to);
  if (broker == nullptr) return done({});
  const auto at = member->peers().find_broker(*broker);
  if (at && member->peers().routes().connects_to(*at))
    return send_to_broker(control_shard, at, std::move(frame), std::move(done));
  member->broker_calls().call(to, bytes_view(frame).subspan(sizeof(std::int32_t)), std::move(done));
}

task<std::vector<std::byte>> send_from_control_shard(shard_state& shard, broker_id to, std::vector<std::byte> frame) {
  co_return co_await wait_on_control_shard<std::vector<std::byte>>(shard, [&](shard_state& there, auto done) {
    send_from_controller(there, to, std::move(frame), with_copy_of_frame(std::move(done)));
  });
}

bool is_sent_by_controllers(const api_entry& api, std::int16_t version) {
  using protocol::api_key;
  return version >= api.version_min && version <= api.version_max &&
         (api.key == api_key::write_txn_markers || api.key == api_key::get_replica_log_info ||
          api.key == api_key::list_offsets);
}

}  // namespace

frame_function with_copy_of_frame(resumer<std::vector<std::byte>> done) {
  return [done = std::move(done)](bytes_view frame) mutable { done(frame.begin(), frame.end()); };
}

void call_broker(shard_state& shard, broker_id to, std::int16_t version, const protocol::message_ref& message,
                 unique_function<void(bytes_view frame)> done) {
  const auto image = shard.metadata ? shard.metadata->committed() : shard.image;
  const auto* broker = image->find_broker(to);
  if (broker == nullptr) return done({});
  const bool is_broker = shard.config().is_broker;
  if (is_broker && to == shard.node_id()) return ask_here(shard, {}, version, message, std::move(done));
  protocol::request_header header;
  header.api_version = version;
  auto frame = protocol::encode_request_frame(std::move(header), message);
  if (!frame) return done({});
  if (is_broker) return send_to_broker(shard, shard.node_address_of(*broker), std::move(*frame), std::move(done));
  if (!shard.metadata)
    return shard.tasks.spawn(then_call(send_from_control_shard(shard, to, std::move(*frame)), std::move(done)));
  send_from_controller(shard, to, std::move(*frame), std::move(done));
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
