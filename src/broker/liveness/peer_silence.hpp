// Which nodes have vanished: a machine without power, a cable that was pulled. No connection ends then, and nobody
// refuses one. Nodes are heard every 100 ms: the active controller by all nodes, and all brokers
// by the active controller.
//
//   heard --nothing came for 300 ms--> suspected --its host answers, or another node reaches it--> heard
//                                          '--neither for 200 ms--> silent --its host answers--> heard
//
// The active controller queries other nodes, its witnesses, until one confirms that the host is unreachable. A missing
// response confirms nothing, because the controller itself may be losing packets.
// These are the times on a local network. All but the first grow with the round-trip time (host_probes.hpp).
//
// The host's kernel is asked, not the process: one that stands still, or waits for a processor or a disk, hasn't
// vanished. Raft's timeouts and broker sessions are for that.
//
// A node that reaches the hosts of so few voters that the others could be a majority may itself be cut off. It calls no
// node silent then, and mustn't answer clients by what it knows: others may lead its partitions.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "context/shard_context.hpp"
#include "context/waits.hpp"
#include "host_probes.hpp"
#include "quorum/quorum.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class peer_silence {
 public:
  class listener {
   public:
    // No node that could be asked reaches the host of this one.
    virtual void fell_silent(broker_id id) = 0;
    // The host of a silent node answers again.
    virtual void came_back(broker_id id) = 0;
    // Whether this node may be cut off has changed.
    virtual void cut_off(bool is_cut_off) = 0;

   protected:
    ~listener() = default;
  };

  // All outlive this.
  peer_silence(shard_context& control_shard, quorum& q, listener& out) : shard_(control_shard), quorum_(q), out_(out) {}

  // Once the quorum is open.
  void begin() { tasks_.spawn(watch()); }
  // A message of this node came, or a connection to it was made.
  void heard(broker_id id);
  // The transport has lost the connection, and the host doesn't answer.
  void suspect(broker_id id);
  // Another node asks whether this one reaches the host of `about`; or answers that question.
  void asked(broker_id by, broker_id about) { tasks_.spawn(bear_witness(by, about)); }
  void witness_reaches(broker_id about);
  void witness_misses(broker_id about);

  // The nodes that have just fallen silent. Of others, silent for longer, a new active controller knows from the state;
  // it may have missed that they are back.
  std::vector<broker_id> just_silent() const;
  host_probes& probes() noexcept { return probes_; }

 private:
  static constexpr duration silent_after = std::chrono::milliseconds(300);
  struct peer {
    time_point heard = time_point::min();  // or knocked at
    duration patience = silent_after;      // longer while the process says nothing
    std::optional<time_point> suspected{};
    bool lacks_own_knock = false;  // of this suspicion
    bool lacks_witness = false;
    std::optional<time_point> silent{};  // since when
    bool is_reported = false;            // that it is silent
  };

  std::set<broker_id> expected() const;
  bool is_alone() const;
  task<> watch();
  time_point look(bool stood_still);
  void host_answers(broker_id id);

  task<> check_host(broker_id id, peer_address at);
  void falls_silent(broker_id id);
  bool ask_witnesses(broker_id about);
  task<> wait_for_witness(broker_id about);
  task<> bear_witness(broker_id asker, broker_id about);
  void send(broker_id to, broker_id protocol::peer_message::*what, broker_id about);
  void judge_own_place();
  task<> judge_own_place_later(duration delay);
  bool may_be_cut_off() const;

  shard_context& shard_;
  quorum& quorum_;
  host_probes probes_{shard_};
  listener& out_;
  std::map<broker_id, peer> peers_;
  std::set<broker_id> expected_;  // at the last look
  bool is_cut_off_ = false;
  wait_list first_peer_;
  task_scope tasks_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
