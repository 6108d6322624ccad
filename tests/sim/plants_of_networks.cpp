// Injected bugs that appear only on real networks and slow disks.
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "jackdaw/raft/wire.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "sim_node.hpp"

namespace jackdaw::sim {
namespace {

std::optional<protocol::peer_message> peer_message_in(const frame_ptr& frame) {
  if (load_be<std::int16_t>(frame->data()) != protocol::peer_message{}.api_key) return std::nullopt;
  auto decoded = protocol::decode_message<protocol::peer_message>(frame->view(), 0);
  return decoded ? std::optional(std::move(*decoded)) : std::nullopt;
}

class unsafe_failover final : public mistake {
 public:
  std::vector<std::string> settings() const override { return {"jackdaw.fast.failover=always"}; }
};

class recovery_from_voter final : public mistake {
 public:
  bool recovers_from_voter() const override { return true; }
};

class unverified_peers final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    protocol::request_header header;
    auto request = as<protocol::api_versions_request>(frame, header);
    if (!request || !request->cluster_id) return frame;
    request->cluster_id.reset();
    request->node_id = broker_id{};
    return unsized_copy(*protocol::encode_request_frame(header, *request));
  }
};

class reverse_connections final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    auto message = peer_message_in(frame);
    if (!message) return frame;
    message->accepts_replies = false;
    return copy_of(protocol::encode_message(*message, 0));
  }
};

class forgotten_addresses final : public mistake {
 public:
  bool forgets_addresses() const override { return true; }
};

class cancelled_handshakes final : public mistake {
 public:
  bool cancels_bootstrap_handshakes() const override { return true; }
};

// The granted pre-vote marks the start of an election. Nodes that are still starting are not affected.
class discarded_late_votes final : public mistake {
 public:
  frame_ptr request(sim_node& n, const link_ptr&, frame_ptr frame) override {
    const auto outer = n.is_serving() ? peer_message_in(frame) : std::nullopt;
    if (!outer) return frame;
    const auto message = raft::decode_message(outer->payload);
    const auto* vote = message ? std::get_if<raft::vote_response>(&message->body) : nullptr;
    if (vote == nullptr || !vote->granted) return frame;
    const auto now = n.now().steady;
    const auto started = elections_.try_emplace({n.id(), message->term}, now).first->second;
    return vote->pre_vote || now - started <= std::chrono::milliseconds(500) ? frame : nullptr;
  }

 private:
  std::map<std::pair<broker_id, raft_term>, time_point> elections_;
};

template <class Bug>
std::unique_ptr<mistake> make_network_bug() {
  return std::make_unique<Bug>();
}

constexpr plant network_plants[] = {
    {"unsafe-failover", "an unreachable leader is replaced while it still acknowledges acks=1 writes", "short-cuts",
     make_network_bug<unsafe_failover>},
    {"recover-from-voter", "quorum recovery continues from the surviving voter, although a broker has a longer log",
     "quorum-loss", make_network_bug<recovery_from_voter>},
    {"unverified-peers", "a new connection does not verify the peer's cluster id and node id", "addresses",
     make_network_bug<unverified_peers>},
    {"reverse-connections", "controllers must open their own connections to brokers", "firewall",
     make_network_bug<reverse_connections>},
    {"forget-addresses", "a failed DNS lookup discards the peer's last address", "dns-outage",
     make_network_bug<forgotten_addresses>},
    {"cancel-handshakes", "trying the next bootstrap server cancels the handshake with the previous one", "firewall",
     make_network_bug<cancelled_handshakes>},
    {"discard-late-votes", "a candidate discards votes that take longer than 500 ms", "failovers",
     make_network_bug<discarded_late_votes>},
};

}  // namespace

std::span<const plant> plants_of_networks() { return network_plants; }

}  // namespace jackdaw::sim
