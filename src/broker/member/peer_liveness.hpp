// Tracks which other nodes are alive, and notifies the components that depend on it. The evidence comes from the
// transport, from quorum messages and from the detectors in liveness/.
#pragma once

#include <set>

#include "controller_roles.hpp"
#include "liveness/crash_detector.hpp"
#include "liveness/pause_recovery.hpp"
#include "liveness/peer_silence.hpp"
#include "liveness/slow_follower_watch.hpp"
#include "quorum/reverse_calls.hpp"

namespace jackdaw::broker {

class broker_lifecycle;

// Shard 0's thread only.
class peer_liveness final : peer_silence::listener, slow_follower_watch::listener {
 public:
  // Each function acts on every shard.
  struct shard_functions {
    // That node has become unreachable, so requests to it must fail; or it is reachable again.
    unique_function<void(broker_id, bool)> set_reachable;
    // Holds client requests until pause_recovery is over.
    unique_function<void()> hold_requests;
    // As unreplicated_writes::note_unreachable.
    unique_function<void(bool bypass_hold)> note_unreachable;
    // As partition_roles::set_slow_followers.
    unique_function<void(const std::vector<broker_id>&)> set_slow_followers;
  };

  // The constructor only stores the references.
  peer_liveness(shard_context& control_shard, quorum& q, const cluster_state& state, broker_lifecycle& lifecycle,
                pause_recovery& recovery, const roles_ptr& roles, shard_functions shards)
      : shard_(control_shard),
        quorum_(q),
        state_(state),
        lifecycle_(lifecycle),
        pause_(recovery),
        roles_(roles),
        shards_(std::move(shards)) {}

  // Passes the message to the quorum.
  void on_message(const peer_address& from, const peer_origin& origin, bytes_view message);
  void on_connection_closed(const inbound_connection& connection);
  // This node's connection to the peer is up.
  void peer_up(broker_id id);
  // A request of that node has arrived.
  void mark_alive(broker_id id) { down_.erase(id); }
  // That process, which may be this one, has begun a controlled shutdown.
  void peer_stopping(broker_id id, const uuid& incarnation);
  // This node may be partitioned from the voters, or no longer is.
  void cut_off(bool is_cut_off) override;
  void on_slow_follower(const controller::slow_follower_report& report) override {
    if (roles_) roles_->exclusions.on_report(report);
  }

  bool is_stopping() const { return stopping_.contains(shard_.node_id()); }
  // Whether so many voters have exited that nothing can be committed.
  bool is_quorum_down() const;
  // The peers whose processes have exited.
  const std::set<broker_id>& down() const noexcept { return down_; }
  const stopping_nodes& stopping() const noexcept { return stopping_; }
  peer_silence& silence() noexcept { return silence_; }
  crash_detector& crashes() noexcept { return crashes_; }
  slow_follower_watch& slow_followers() noexcept { return slow_followers_; }
  // They fail when their broker or its connection is lost.
  reverse_calls& broker_calls() noexcept { return broker_calls_; }

 private:
  void fell_silent(broker_id id) override;
  void came_back(broker_id id) override;
  void slow_followers_changed(const std::vector<broker_id>& ids) override { shards_.set_slow_followers(ids); }
  void peer_connected(broker_id id);
  void peer_down(broker_id id);

  shard_context& shard_;
  quorum& quorum_;
  const cluster_state& state_;
  broker_lifecycle& lifecycle_;
  pause_recovery& pause_;
  const roles_ptr& roles_;
  shard_functions shards_;
  std::set<broker_id> down_;
  stopping_nodes stopping_;
  peer_silence silence_{shard_, quorum_, *this};
  crash_detector crashes_{shard_, quorum_, silence_.probes(), [this](broker_id id) { peer_down(id); }};
  reverse_calls broker_calls_{shard_, quorum_};
  slow_follower_watch slow_followers_{shard_, quorum_, *this};
};

}  // namespace jackdaw::broker
