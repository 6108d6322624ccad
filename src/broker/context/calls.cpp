#include "calls.hpp"

namespace jackdaw::broker {

result<std::vector<std::byte>> request_frame(std::int16_t version, const protocol::message_ref& message) {
  protocol::request_header header;
  header.api_version = version;
  return protocol::encode_request_frame(std::move(header), message);
}

void fail_unsent(shard_context& shard, environment::answer_function done, std::string why) {
  shard.env.post(shard.id(), [then = std::move(done), detail = std::move(why)](broker::shard&) mutable {
    then(fail(errc::unreachable, std::move(detail)));
  });
}

void to_node::send(shard_context& shard, outgoing_call out) const {
  auto frame = request_frame(out.version, out.message);
  if (!frame) return fail_unsent(shard, std::move(out.done), frame.error().detail);
  shard.peers.call(*address_, lane_, std::move(*frame), std::move(out.done));
}

void to_other_broker::send(shard_context& shard, outgoing_call out) const {
  const auto address = shard.address_of_broker(id_);
  if (!address) return fail_unsent(shard, std::move(out.done), "the broker's address is unknown");
  to_node(*address, peer_lane::relay).send(shard, std::move(out));
}

void to_controller::send(shard_context& shard, outgoing_call out) {
  const auto address = shard.find_quorum_leader ? shard.find_quorum_leader() : shard.controller.elsewhere;
  if (!address) return fail_unsent(shard, std::move(out.done), "no other node is known as the active controller");
  to_node(*address, peer_lane::forward).send(shard, std::move(out));
}

}  // namespace jackdaw::broker
