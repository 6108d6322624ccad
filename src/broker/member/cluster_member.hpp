// This node as a member of the cluster. It applies the metadata log, starts and stops the active controller when the
// leadership changes, and connects these components:
//
//   quorum              Raft, its log and its messages
//   cluster_state       the committed image, groups and schemas; state_snapshots writes them to disk
//   cluster_clock       the time by which offsets and transactions expire
//   voter_registration  this node's entry in the voter set
//   broker_lifecycle    this broker's registration, heartbeats and controlled shutdown
//   self_fencing        stops serving while this broker is fenced and its metadata is stale
//   pause_recovery      holds requests after a process pause or a network partition
//   peer_liveness       which other nodes are alive
//   controller_roles    the active controller and coordinator, while this node leads
//   broker_registrar    the controller's side of registrations, heartbeats and shutdowns
//   quorum_recovery     a new quorum after the loss of a majority
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker_lifecycle.hpp"
#include "broker_registrar.hpp"
#include "context/waits.hpp"
#include "controller_roles.hpp"
#include "events/event_recorder.hpp"
#include "liveness/pause_recovery.hpp"
#include "liveness/self_fencing.hpp"
#include "peer_liveness.hpp"
#include "quorum/quorum.hpp"
#include "state/cluster_clock.hpp"
#include "state/cluster_state.hpp"
#include "state/state_publication.hpp"
#include "state/state_snapshots.hpp"
#include "voter_registration.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class cluster_member final : quorum::listener {
 public:
  using moved_function = unique_function<void(const controller_location&)>;
  // `control_shard` outlives this. `moved` is called whenever the active controller changes; `markers` is as in
  // active_coordinator.
  cluster_member(shard_context& control_shard, cluster_state::publish_function publish, moved_function moved,
                 active_coordinator::marker_function markers, peer_liveness::shard_functions shards);

  // Restores the state from the disk, takes part in the quorum, registers this broker. `ready` runs once every shard
  // has an image in which this broker serves, or with the error that prevents that.
  void start(unique_function<void(result<void>)> ready);

  // As voter_registration::when_settled.
  void when_vote_is_settled(unique_function<void()> done) { voter_registration_.when_settled(std::move(done)); }

  // errc::not_leader unless this node is the active controller; else as active_controller::submit and submit_planned.
  void submit(decide_function decide, unique_function<void(result<void>)> done, const events::origin& from = {});
  void submit_planned(decide_function decide, unique_function<void(result<void>)> done, const events::origin& from);
  // Another set of voters. Errors as quorum::change_voters; errc::not_leader: nothing was changed; errc::timed_out:
  // another node became the active controller, and may commit the change.
  void change_voters(const voter_change& change, unique_function<void(result<void>)> done,
                     const events::origin& from = {});
  // Null unless this node leads.
  active_coordinator* coordinator() noexcept { return roles_ ? roles_->coordinator.get() : nullptr; }
  // A call of the schema registry. Calls that may change a schema, or that want the newest state, are answered by the
  // active controller only; on other nodes they get not_controller.
  void call_registry(registry::rest_call call, bool is_for_newest, registry::right_check may,
                     registry_requests::answer_function done, const events::origin& from = {});
  // Before the end: other nodes get the lead of this node's partitions and of the quorum, if there are any; all work
  // goes on meanwhile. Ends when they lead, or when that has taken too long.
  task<> hand_over();
  // At the end: answers the members that wait for others of their group, so that they don't hold up the stop.
  void end_coordinating();
  // The newest committed state, which may still be on its way to the shards.
  const metadata::image_ptr& committed() const noexcept { return state_.committed(); }
  // Groups and transactions of the same moment, and which of them changed.
  cluster_state& state() noexcept { return state_; }
  // `done` runs once every shard has the state as of this entry of the log, at once or later.
  void when_published(raft_index index, unique_function<void()> done);
  task<> until_published(raft_index index) {
    co_await wait_for([&](resumer<> done) { when_published(index, std::move(done)); });
  }
  // The process has just stood still for so long: other brokers may have taken over partitions that this one led.
  void stood_still(duration pause);
  // Shard 0 has read no message for so long, so the silence of other nodes in that time says nothing about them.
  void did_not_listen(duration time) {
    quorum_.did_not_listen(time);
    // Only a leader with followers wakes often enough to distinguish a pause from idle time.
    if (coordinator() != nullptr && !raft()->followers().empty()) coordinator()->skip_pause(time);
    if (roles_) roles_->watch.listens_again();
  }
  // `done` runs once this node knows what was decided while it stood still or was cut off; at once unless it did.
  void when_up_to_date(unique_function<void()> done) { pause_.when_over(std::move(done)); }
  bool is_up_to_date() const noexcept { return pause_.is_over(); }
  std::optional<broker_epoch> epoch() const noexcept { return lifecycle_.epoch(); }
  fast_failover& failover() noexcept { return lifecycle_.failover(); }
  bool is_active_controller() const noexcept { return roles_ != nullptr; }
  bool is_healing_stalled() const noexcept { return roles_ && roles_->balancer.is_healing_stalled(); }

  // A message of the metadata quorum; arguments as in quorum.
  void on_peer_message(const peer_address& from, const peer_origin& origin, bytes_view message);
  void id_is_taken(const std::string& by) {
    if (quorum_.id_is_taken(by) && lifecycle_.epoch()) lifecycle_.end_as_replaced();
  }
  broker_registrar& registrar() noexcept { return registrar_; }
  peer_liveness& liveness() noexcept { return liveness_; }
  self_fencing& fencing() noexcept { return self_fencing_; }
  event_recorder& recorder() noexcept { return recorder_; }
  void end_of_batch() {
    quorum_.pump();
    self_fencing_.check();
  }
  void on_wake() { quorum_.on_wake(); }
  time_point wake_at() const noexcept { return quorum_.wake_at(); }
  // Waits for syncs under way and closes the log. `done` gets whether that went well.
  void close(unique_function<void(bool)> done);

  // As in quorum.
  std::optional<peer_address> address_of(broker_id id) const { return quorum_.address_of(id); }
  quorum& peers() noexcept { return quorum_; }
  // The voters, and where they listen for messages of the quorum; an empty host: unknown.
  std::vector<raft::voter> controllers() const { return voter_registration_.everybody(); }
  // For DescribeQuorum; null before start.
  const raft::raft_node* raft() const noexcept { return quorum_.raft(); }
  quorum_activity& activity() noexcept { return quorum_.activity(); }
  const cluster_clock& clock() const noexcept { return clock_; }
  // Another node said what its clock shows.
  void heard_clock(broker_id from, timestamp_ms theirs);
  // Compares this node's clock with those of the others; called every few seconds.
  void compare_clocks();
  // Gives the cluster time to all shards. Called at startup too, so that retention need not wait for a comparison.
  void share_time() const;
  // Null unless this node leads.
  broker_watch* watch() const noexcept { return roles_ ? &roles_->watch : nullptr; }
  leadership_checks* checks() const noexcept { return roles_ ? &roles_->checks : nullptr; }
  request_fence* fence() const noexcept { return roles_ ? &roles_->fence : nullptr; }

 private:
  friend class quorum_recovery;

  void before_work() override;
  void before_handover() override;
  void on_leadership(const raft::leadership& now) override;
  result<void> on_committed(const std::vector<raft::entry>& entries) override;
  void drop_omitted_state();
  void report_broken_records();
  void report_invalid_records();
  void on_installed(loaded_snapshot snapshot) override;
  void on_synced(duration took) override;

  void confirm_lead(unique_function<void(result<void>)> done);

  void take_up_roles();
  void give_up_roles(const error& why);
  void published(const metadata::image_ptr& image);
  void announce_controller();

  shard_context& shard_;
  event_recorder recorder_{shard_};
  state_publication publication_;
  cluster_state state_;
  quorum quorum_;
  peer_liveness liveness_;
  cluster_clock clock_;
  coordinator::session_replica sessions_;
  state_snapshots snapshots_;
  std::vector<metadata::record> first_users_;  // written if this node creates the cluster
  broker_registrar registrar_{shard_, quorum_, state_, liveness_, roles_, first_users_};
  broker_lifecycle lifecycle_;
  self_fencing self_fencing_{shard_, quorum_};
  voter_registration voter_registration_;
  pause_recovery pause_;
  registry_requests schema_reader_;
  registry_requests schema_checker_;  // for calls that bring a schema, which may take seconds to parse and compare
  roles_ptr roles_;
  moved_function moved_;
  active_coordinator::marker_function markers_;
  controller_location announced_controller_;
  std::optional<first_of<bool>> on_lead_lost_;  // ends hand_over()
  raft_index published_;
  std::multimap<raft_index, unique_function<void()>> wait_for_publication_;
  task_scope tasks_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
