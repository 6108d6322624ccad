// Which senders of messages the quorum believes (node_claims.hpp, release_check.hpp).
#include <fmt/format.h>

#include <utility>

#include "jackdaw/protocol/frames.hpp"
#include "quorum.hpp"

namespace jackdaw::broker {

node_claims::verdict quorum::judge_sender(const peer_address& from, const peer_origin& origin, const uuid& disk) {
  using verdict = node_claims::verdict;
  if (from.host.empty()) return verdict::believed;
  const auto leader = raft_->leader();
  const bool follows_another = leader != broker_id{} && leader != from.id && !raft_->is_leader();
  const auto judged = claims_.judge(from, disk, {raft_->voters(), *shard_.image, follows_another}, shard_.now.steady);
  if (judged == verdict::is_double && raft_->is_leader()) tell_double(from, origin);
  if (judged == verdict::is_double || judged == verdict::left_to_leader) return judged;
  peers_.learn(from, origin.is_authenticated);
  routes_.learn(from, origin);
  if (judged == verdict::believed_as_voter) peers_.believe_as_voter(from.id);
  return judged;
}

bool quorum::accepts_release(const peer_address& from, const release_check::sender& sender, const raft::message* m) {
  const bool was_rejected = releases_.is_rejected(from.id, from.incarnation);
  const auto verdict = releases_.check(sender, m, raft_->term());
  if (verdict == release_check::verdict::accept) return true;
  if (verdict == release_check::verdict::await_probe) return false;
  if (!was_rejected) {
    shard_.log(log_level::error, fmt::format("Unsupported release: rejected node {} at {}:{}, because it runs {}",
                                             from.id.value(), from.host, from.port, unsupported_release_reason));
  }
  if (verdict == release_check::verdict::unsupported_cluster && !std::exchange(has_failed_, true)) {
    shard_.env.fail(jackdaw::fail(
        errc::unsupported, fmt::format("Unsupported release: the active controller (node {}) runs {}. This node can be "
                                       "started with its previous release again",
                                       from.id.value(), unsupported_release_reason)));
  }
  return false;
}

// A double hears no leader, and would wait without a word.
void quorum::tell_double(const peer_address& from, const peer_origin& origin) {
  const int notices = claims_.take_notice(from, shard_.now.steady);
  if (notices == 0) return;
  const auto at = fmt::format("{}:{}", from.host, from.port);
  const auto other = claims_.address_of(from.id);
  if (notices == 1) {
    shard_.log(log_level::warning,
               fmt::format("Duplicate node.id: rejected the node at {} because node.id {} is in use at {}", at,
                           from.id.value(), other));
  }
  const peer_address self{shard_.node_id(), peers_.own().host, peers_.own().port};
  auto m = message_from(shard_.server().cluster_id, self);
  m.to_id = from.id;
  m.id_taken_by = other;
  if (origin.connection) return routes_.send_on(*origin.connection, protocol::encode_sized(m, peer_message_version));
  auto to = from;
  to.id = broker_id{};  // the connection of this id leads to the other node
  shard_.env.send_to_peer(to, peer_lane::quorum, protocol::encode_sized(m, peer_message_version));
}

bool quorum::id_is_taken(const std::string& by) {
  if (!raft_ || raft_->leader() != broker_id{} || std::exchange(knows_id_is_taken_, true)) return false;
  shard_.log(log_level::warning,
             fmt::format("Duplicate node.id: this node was rejected because the node at {} also has node.id {}. Give "
                         "each node a unique node.id, and start a new node with an empty data directory",
                         by, shard_.node_id().value()));
  return true;
}

}  // namespace jackdaw::broker
