// This node as a member of the cluster: its part in the quorum, the state that follows from the log, and, while it
// leads, the roles that decide. Where each lives:
//
//   quorum               raft, its disk and its messages
//   peer_addresses       where other nodes listen
//   cluster_state        image and groups, as committed
//   state_snapshots      when the state goes to the disk whole
//   voter_registration   this node among the voters
//   broker_lifecycle     how this broker comes to serve
//   self_fencing         how this broker learns that it is fenced while its metadata is stale
//   fast_failover        which leaderships may move while this broker is unreachable
//   controlled_shutdown  what this node hands over before it ends
//   peer_silence         which nodes have vanished, and whether this one may have
//   crash_detector       which nodes have exited
//   reverse_calls        requests from a dedicated controller to brokers
//   pause_recovery       what comes after the process stood still, or the node was cut off
//   active_controller    decisions on topics, brokers, ...
//   active_coordinator   decisions on groups and offsets
//   record_appends       records of groups into the log
//   event_outbox         cluster events into the log
//   leadership_checks    whether this node still leads
//   request_fence        which forwarded requests are outdated
//   session_reporter     overdue group members into the log
//   registry_requests    requests to the schema registry
//   broker_requests      what brokers ask of the controller
//   broker_watch         which brokers are alive, and what follows
//   auto_balancer        moves replicas onto new brokers
//   quorum_recovery      a new quorum after most voters are lost
//   cluster_clock        what time it is for what expires
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "broker_lifecycle.hpp"
#include "context/waits.hpp"
#include "controller/active_controller.hpp"
#include "controller/auto_balancer.hpp"
#include "controller/broker_watch.hpp"
#include "controller/leadership_checks.hpp"
#include "controller/request_fence.hpp"
#include "coordinator/active_coordinator.hpp"
#include "coordinator/record_appends.hpp"
#include "coordinator/registry_requests.hpp"
#include "events/event_recorder.hpp"
#include "liveness/crash_detector.hpp"
#include "liveness/pause_recovery.hpp"
#include "liveness/peer_silence.hpp"
#include "liveness/self_fencing.hpp"
#include "quorum/broker_requests.hpp"
#include "quorum/quorum.hpp"
#include "quorum/reverse_calls.hpp"
#include "state/cluster_clock.hpp"
#include "state/cluster_state.hpp"
#include "state/state_publication.hpp"
#include "state/state_snapshots.hpp"
#include "voter_registration.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class cluster_member final : quorum::listener, peer_silence::listener {
 public:
  // `control_shard` outlives this.
  using moved_function = unique_function<void(const controller_location&)>;
  // `moved` is told where the active controller is, whenever that changes; `markers` as active_coordinator says.
  struct neighbour_functions {
    // No answer of that node comes any more, so that whoever waits for one is told; or it is back.
    unique_function<void(broker_id, bool)> is_there;
    // Requests of clients wait, on every shard, until when_up_to_date() says so.
    unique_function<void()> hold_requests;
    // As unreplicated_writes::note_unreachable, on every shard.
    unique_function<void(bool bypass_hold)> note_unreachable;
  };
  cluster_member(shard_context& control_shard, cluster_state::publish_function publish, moved_function moved,
                 active_coordinator::marker_function markers, neighbour_functions neighbours);

  // Restores the state from the disk, takes part in the quorum, registers this broker. `ready` runs once every shard
  // has an image in which this broker serves, or with the error that prevents that.
  void start(unique_function<void(result<void>)> ready);

  // As voter_registration::when_settled.
  void when_vote_is_settled(unique_function<void()> done) { voter_registration_.when_settled(std::move(done)); }

  // errc::not_leader unless this node is the active controller; else as active_controller::submit.
  void submit(decide_function decide, unique_function<void(result<void>)> done, const events::origin& from = {});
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

  // A message of the metadata quorum; arguments as in quorum.
  void on_peer_message(const peer_address& from, const peer_origin& origin, bytes_view message);
  void on_connection_closed(const inbound_connection& connection);
  void id_is_taken(const std::string& by) {
    if (quorum_.id_is_taken(by) && lifecycle_.epoch()) lifecycle_.end_as_replaced();
  }
  // A broker's request. `done` runs once, at once or later; NOT_CONTROLLER unless this node is the active controller.
  using answer_function = unique_function<void(const broker_answer&)>;
  void on_request(const broker_request& request, answer_function done);
  void peer_up(broker_id id);
  crash_detector& crashes() noexcept { return crashes_; }
  // That process, which may be this one, has begun a controlled shutdown.
  void peer_stopping(broker_id id, const uuid& incarnation);
  bool is_stopping() const { return stopping_.contains(shard_.node_id()); }
  event_recorder& recorder() noexcept { return recorder_; }
  // The connection is lost, and the node's host doesn't answer.
  void peer_silent(broker_id id) { silence_.suspect(id); }
  peer_silence& silence() noexcept { return silence_; }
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
  // A controller that might stop if jackdaw.metadata.version were raised to that level, or to any below 4. Dedicated
  // controllers register no features.
  std::optional<broker_id> voter_blocking_format(std::int16_t level = 1);
  reverse_calls& broker_calls() noexcept { return broker_calls_; }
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
  // Null unless this node leads.
  broker_watch* watch() const noexcept { return roles_ ? &roles_->watch : nullptr; }
  leadership_checks* checks() const noexcept { return roles_ ? &roles_->checks : nullptr; }
  request_fence* fence() const noexcept { return roles_ ? &roles_->fence : nullptr; }

 private:
  friend class quorum_recovery;

  // The parts that exist only while this node leads and has applied all entries that were committed before.
  struct roles {
    roles(shard_context& control_shard, quorum& q, cluster_state& state, const cluster_clock& clock, raft_term in_term,
          const std::set<broker_id>& down, const stopping_nodes& stopping, active_coordinator::marker_function& markers)
        : term(in_term),
          outbox(control_shard, q),
          checks(q, outbox),
          fence(in_term, q.activity().last_data),
          controller(control_shard, q, state, outbox, stopping),
          watch(control_shard, q, state, controller, down),
          balancer(control_shard, state, controller, outbox),
          appends(control_shard, q, state, outbox, checks),
          schemas(control_shard, state, &appends),
          coordinator(std::make_unique<active_coordinator>(
              coordinator_host(control_shard, clock, coordinator::limits_of_node(control_shard.config())),
              state.committed(), state.groups(), appends, markers)) {}
    // A request that hears of the coordinator's end may ask it again at once, and must not find half of it.
    ~roles() { coordinator.reset(); }
    raft_term term;
    bool has_written_session_key = false;
    time_point next_format_check{};
    event_outbox outbox;
    leadership_checks checks;
    request_fence fence;
    active_controller controller;
    broker_watch watch;
    auto_balancer balancer;
    record_appends appends;
    registry_requests schemas;
    std::unique_ptr<active_coordinator> coordinator;  // null while stopping
  };

  void before_work() override;
  void before_handover() override;
  void on_leadership(const raft::leadership& now) override;
  result<void> on_committed(const std::vector<raft::entry>& entries) override;
  void drop_omitted_state();
  void enable_compact_offsets();
  void report_broken_records();
  void report_invalid_records();
  // Whether that broker can read the schema registry's records, or there are none.
  bool reads_schemas(const controller::registration& registration);
  void on_installed(loaded_snapshot snapshot) override;
  void on_synced(duration took) override;

  void fell_silent(broker_id id) override;
  void came_back(broker_id id) override;
  void cut_off(bool is_cut_off) override;
  bool is_quorum_down() const;
  void confirm_lead(unique_function<void(result<void>)> done);

  void take_up_roles();
  void give_up_roles(const error& why);
  void published(const metadata::image_ptr& image);
  void announce_controller();
  task<> ask_controller(broker_id controller, broker_request request);
  void on(const registration_request& request, answer_function done);
  void on(const heartbeat_request& request, answer_function done);
  void shut_down(const heartbeat_request& request, answer_function done);
  void write_session_key(const metadata::image& image, std::vector<metadata::record>& records);
  void heard_of(broker_id id) { down_.erase(id); }
  void peer_connected(broker_id id);
  void peer_down(broker_id id);

  shard_context& shard_;
  event_recorder recorder_{shard_};
  stopping_nodes stopping_;
  state_publication publication_;
  cluster_state state_;
  quorum quorum_;
  peer_silence silence_;
  crash_detector crashes_{shard_, quorum_, silence_.probes(), [this](broker_id id) { peer_down(id); }};
  reverse_calls broker_calls_{shard_, quorum_};
  cluster_clock clock_;
  coordinator::session_replica sessions_;
  state_snapshots snapshots_;
  broker_lifecycle lifecycle_;
  self_fencing self_fencing_{shard_, quorum_};
  voter_registration voter_registration_;
  pause_recovery pause_;
  registry_requests schema_reader_;
  registry_requests schema_checker_;  // for calls that bring a schema, which may take seconds to parse and compare
  std::unique_ptr<roles> roles_;
  std::vector<metadata::record> first_users_;  // for the cluster that this node may begin
  std::set<broker_id> down_;                   // peers that are dead as far as the transport can tell
  moved_function moved_;
  active_coordinator::marker_function markers_;
  neighbour_functions neighbours_;
  controller_location announced_controller_;
  std::optional<first_of<bool>> on_lead_lost_;  // ends hand_over()
  raft_index published_;
  std::multimap<raft_index, unique_function<void()>> wait_for_publication_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
