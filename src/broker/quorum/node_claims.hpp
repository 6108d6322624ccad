// Which process stands for a node id, where several say so: settings were copied with their node.id, a machine was
// cloned, or a backup was restored beside the original. Each would undo what this node knows of the other one. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "jackdaw/broker/environment.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/raft/types.hpp"

namespace jackdaw::broker {

// The leader of the metadata log sends every node something 10 times a second.
inline constexpr duration answers_within = std::chrono::seconds(1);

class node_claims {
 public:
  struct cluster_view {
    const raft::voter_set& voters;
    const metadata::image& image;
    bool follows_another = false;  // this node hears a leader that is neither itself nor the sender
  };
  enum class verdict : std::uint8_t {
    believed,
    // The sender speaks for the voter, whatever address the log has: it has the voter's disk, or the voter has been
    // silent for ten seconds, and may be lost for good.
    believed_as_voter,
    // A voter at an address that the log doesn't have. The leader will see whether the old one is alive.
    left_to_leader,
    // Another process with this id was heard within answers_within, and the cluster's state means that one no less.
    // If the two were heard side by side, the other one keeps its id through ten seconds of a pause or a restart.
    is_double,
  };

  // A message comes from this address. `disk`: the sender's; zero in a greeting.
  verdict judge(const peer_address& from, const uuid& disk, const cluster_view& cluster, time_point now);
  // The process that was heard last under this id has ended.
  void forget(broker_id id) { claims_[id].has_ended = true; }
  // This node's own process has just stood still for so long: that time is nobody's silence.
  void did_not_listen(duration time);
  // Whether a double with this id was heard within answers_within.
  bool has_double(broker_id id, time_point now) const;
  // How often the double at this address has been due a notice, if one is due now; else 0. A node that has just been
  // started again at another address is a double for a second, and gets none.
  int take_notice(const peer_address& to, time_point now);
  // The address of the process that was believed last, as host:port.
  std::string address_of(broker_id id) const;

 private:
  struct rival {
    peer_address at;
    uuid disk;
    time_point since;
    time_point heard;
    int due = 0;  // in which period since then it got its last notice
    int notices = 0;
  };
  struct claim {
    peer_address at{};
    uuid disk{};
    time_point heard = time_point::min();
    bool has_ended = false;
    std::vector<rival> rivals{};                 // a few of the doubles that were heard in the last seconds
    time_point voter_heard = time_point::min();  // with its disk or at its address; or the first claim of another one
  };

  static bool turns_away(claim& known, const peer_address& from, const uuid& disk, time_point now);

  std::map<broker_id, claim> claims_;
};

}  // namespace jackdaw::broker
