// Where other nodes listen for messages of the quorum: voters say it in the log, brokers by their registration, and all
// by their messages. A voter that has another address than before can only have the log changed once others reach it
// there.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "context/shard_context.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "jackdaw/raft/types.hpp"

namespace jackdaw::broker {

inline constexpr std::int16_t peer_message_version = 0;

// An empty message of the node that is reached there. `from` and the cluster's id outlive it.
protocol::peer_message message_from(const std::string& cluster_id, const peer_address& from);
// The message would have views into a temporary.
protocol::peer_message message_from(const std::string& cluster_id, peer_address&& from) = delete;
// The address that a message names.
peer_address address_in(const protocol::peer_message& m);

// Shard 0's thread only.
class peer_addresses {
 public:
  explicit peer_addresses(const shard_context& control_shard);

  // A node asked to be answered at this address. `is_authenticated`: by a connection on which it logged in or showed a
  // certificate.
  void learn(const peer_address& from, bool is_authenticated);
  // The process that was heard last speaks for this voter (node_claims.hpp): from now on the address that it names
  // counts more than the one that the log has.
  void believe_as_voter(broker_id id) { learned_[id].speaks_for_voter = true; }
  // Nothing: the address isn't known.
  std::optional<peer_address> find(broker_id id, const raft::voter_set& voters) const;
  // What that node is told of this one's address: the password only if it is no stranger.
  const peer_address& own_for(broker_id id, const raft::voter_set& voters) const;
  const peer_address& own() const noexcept { return own_; }
  // On a controller that is no broker: where that one listens for other brokers. The controller has no user of its own
  // there, and uses the password that the broker has sent.
  std::optional<peer_address> find_broker(const metadata::broker_registered& b) const;

 private:
  std::optional<peer_address> address_by(const metadata::broker_registered& b) const;

  struct learned {
    peer_address at;
    bool is_authenticated = false;
    bool speaks_for_voter = false;
  };

  const shard_context& shard_;
  const peer_address own_;
  const peer_address own_without_password_;
  std::map<broker_id, learned> learned_;
};

}  // namespace jackdaw::broker
