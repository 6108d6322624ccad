#include "broker_calls.hpp"

#include "own_requests.hpp"
#include "quorum/cluster_member.hpp"
#include "shard_calls.hpp"

namespace jackdaw::broker {

namespace {

using frame_function = unique_function<void(bytes_view frame)>;

void send_to_broker(shard_state& shard, const std::optional<peer_address>& to, std::vector<std::byte> frame,
                    frame_function done) {
  if (!to) return done({});
  shard.env.call_peer(*to, peer_lane::relay, std::move(frame),
                      [done = std::move(done)](const result<std::shared_ptr<buffer>>& came) mutable {
                        done(came ? (*came)->view() : bytes_view{});
                      });
}

// A controller that is no broker logs in with a password that the broker has sent, and shard 0 knows it.
task<std::vector<std::byte>> send_from_control_shard(shard_state& shard, broker_id to, std::vector<std::byte> frame) {
  co_return co_await wait_on_control_shard<std::vector<std::byte>>(shard, [&](shard_state& there, auto done) {
    const auto at = there.metadata ? there.metadata->address_of_broker(to) : std::nullopt;
    send_to_broker(there, at, std::move(frame), with_copy_of_frame(std::move(done)));
  });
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
  send_to_broker(shard, shard.metadata->address_of_broker(to), std::move(*frame), std::move(done));
}

}  // namespace jackdaw::broker
