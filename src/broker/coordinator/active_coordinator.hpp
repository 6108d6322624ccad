// Groups and transactions on the node that coordinates them: the coordinator's core with its clock, its way into the
// log, and the requests that wait for it. Exists only while this node leads and has applied all entries that were
// committed before. Its end answers the requests that wait with NOT_COORDINATOR, and drops every decision that isn't
// committed.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "coordinator_host.hpp"
#include "jackdaw/base/say_once.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "jackdaw/coordinator/group_coordinator.hpp"
#include "jackdaw/coordinator/offsets/new_partition_offsets.hpp"
#include "proposer.hpp"
#include "session_reporter.hpp"
#include "state/cluster_state.hpp"
#include "waiting_answers.hpp"

namespace jackdaw::broker {

// Shard 0's thread. Callbacks run there, too, at once or later, exactly once.
class active_coordinator {
 public:
  // Writes the markers of ended transactions to their partitions, and then calls markers_written(): later, not in the
  // call.
  using marker_function = unique_function<void(coordinator::marker_order)>;
  // `image` is the newest committed state. The others outlive this; `committed` changes only by records that go through
  // `log`.
  active_coordinator(const coordinator_host& host, metadata::image_ptr image, coordinator::group_table& committed,
                     proposer& log, marker_function& markers);
  active_coordinator(const active_coordinator&) = delete;
  active_coordinator& operator=(const active_coordinator&) = delete;
  ~active_coordinator();

  using code = protocol::error_code;
  using rows_answer = coordinator::rows_answer;
  void join(const std::string& group, coordinator::join_request request,
            unique_function<void(coordinator::join_answer)> done);
  void sync(const std::string& group, coordinator::sync_request request,
            unique_function<void(coordinator::sync_answer)> done);
  code heartbeat(const std::string& group, const coordinator::member_claim& claim);
  // The same, but `done` waits if the member was reported as overdue.
  void heartbeat(const std::string& group, const coordinator::member_claim& claim, unique_function<void(code)> done);
  code leave(const std::string& group, const std::string& member_id, const std::optional<std::string>& instance_id,
             const std::string& reason);
  // `done` runs once the offsets are on the disk: an error of the whole commit, or a code for each offset.
  void commit(coordinator::commit_request request, unique_function<void(rows_answer)> done,
              const events::origin& from = {});
  void remove_offsets(const std::string& group, const std::vector<coordinator::offset_key>& offsets,
                      unique_function<void(rows_answer)> done, const events::origin& from = {});
  // `done` gets a code for each group.
  void remove_groups(std::vector<std::string> groups, unique_function<void(std::vector<code>)> done,
                     const events::origin& from = {});

  // Stores offset 0 for partitions that are about to be created. POLICY_VIOLATION: the offsets exceed the memory limit.
  void start_new_partitions(std::vector<coordinator::new_partitions> topics, unique_function<void(code)> done);

  // Any other request to the core: `ask(part, waiter, now, effects)` makes it, and `done` gets the answer.
  // `from` is set for admin requests, whose changes are reported as events.
  template <class Answer, class Part, class Ask>
  void decide(Part coordinator::group_coordinator::*part, Ask ask, unique_function<void(Answer)> done,
              const events::origin* from = nullptr) {
    const auto w = waiting_.add(std::move(done));
    act(
        w, [&](coordinator::coordinator_effects& effects) { ask(core_.*part, w, host_.now(), effects); }, from);
  }
  void markers_written(const std::string& transactional_id, producer_epoch epoch);
  void fence_producers(producer_id below) { core_.transactions.fence_producers(below); }
  const coordinator::transaction_requests& transactions() const noexcept { return core_.transactions; }

  // Much work, a little at a time: `step` runs until it says that there is nothing more to do, then `done(true)`. After
  // some milliseconds the rest waits until elections and other clients had their turn; `done(false)`: this coordinator
  // ended meanwhile.
  void in_turns(unique_function<bool()> step, unique_function<void(bool)> done);

  // False: another node is about to coordinate, and requests that come now had better wait for it.
  bool takes_requests() const noexcept { return log_.takes_requests(); }
  // `done` runs once no other node can have answered a commit that isn't in the committed state here.
  void confirm(unique_function<void(code)> done);

  // The cluster's newest committed state, and what became of its topics since the last one. Offsets are removed when
  // their topics are deleted.
  void cluster_changed(metadata::image_ptr image, topics_effect topics);

  // Call it once, before the first request. `q` and `outbox` outlive this.
  void report_sessions(quorum& q, event_outbox& outbox, const coordinator::inherited_sessions& inherited);
  session_reporter& sessions() noexcept { return *sessions_; }

  // This node's clock was compared with others.
  void clocks_compared();
  void on_wake();
  time_point wake_at() const noexcept { return host_.to_shard_time(core_.next_deadline()); }
  // The process was paused. It could not receive heartbeats, so the pause does not count toward any timeout.
  void skip_pause(duration pause) noexcept { host_.skip_pause(pause); }

  const coordinator::group_runtime& groups() const noexcept { return core_.groups; }
  // The groups as they are committed at this moment, to be read on any thread.
  coordinator::group_table committed_now() { return committed_.share(); }
  const coordinator::share_requests& share_groups() const noexcept { return core_.share; }
  time_point now() const noexcept { return host_.now().steady; }

 private:
  // Groups that are looked at before elections and other clients have their turn.
  static constexpr std::size_t groups_per_turn = 256;

  struct sweep {
    using step_function = coordinator::sweep_progress (active_coordinator::*)(const coordinator::sweep_position&,
                                                                              coordinator::waiter,
                                                                              coordinator::coordinator_effects&);
    timer next;
    step_function step;
    const events::origin* from = nullptr;
    coordinator::sweep_progress position{};  // empty while the sweep is not running
    bool again = false;                      // something changed behind `position`
  };
  struct turns;
  coordinator::coordinator_settings settings_by(const metadata::image& image) const;
  struct periodic_look {
    timer next;
    std::int64_t interval_ms = 0;
  };
  void schedule_expiry();
  void repeat_look(periodic_look& p, std::int64_t interval_ms, void (active_coordinator::*look)());
  // Remove offsets whose retention is over, and transactional ids that no producer used for long: a few groups at a
  // time.
  void expire_offsets();
  void expire_transactional_ids();
  void take_turn(const std::shared_ptr<turns>& t);
  void store_next(const std::shared_ptr<coordinator::new_partition_offsets>& offsets, unique_function<void(code)> done);
  // Lets the core work on one group or transaction by `ask(effects)`. If its state makes no sense, its clients get an
  // error, and all other groups go on.
  template <class Ask>
  void act(coordinator::waiter w, Ask ask, const events::origin* from = nullptr) {
    coordinator::coordinator_effects effects;
    const bool makes_sense = core_.groups.contain([&] { ask(effects); });
    hold_if_overdue(w);
    perform(std::move(effects), from);
    if (!makes_sense && w != coordinator::no_waiter) waiting_.refuse(w, code::unknown_server_error);
  }
  void hold_if_overdue(coordinator::waiter w);
  void tell_of(const coordinator::broken_part& b);
  void perform(coordinator::coordinator_effects effects, const events::origin* from = nullptr);
  void propose(coordinator::proposal p, events::event_list derived);
  void start_sweep(sweep& s);
  // The next step starts when this one is committed, so a sweep has only one step in flight.
  void take_step(sweep& s);
  void step_finished(sweep& s, code outcome, bool is_last);
  coordinator::sweep_progress sweep_topics(const coordinator::sweep_position& from, coordinator::waiter w,
                                           coordinator::coordinator_effects& out);
  coordinator::sweep_progress sweep_shares(const coordinator::sweep_position& from, coordinator::waiter w,
                                           coordinator::coordinator_effects& out);
  template <auto part>
  coordinator::sweep_progress sweep_expired(const coordinator::sweep_position& from, coordinator::waiter w,
                                            coordinator::coordinator_effects& out) {
    return (core_.*part).expire(from, w, host_.now(), out);
  }

  coordinator_host host_;
  coordinator::group_table& committed_;
  proposer& log_;
  marker_function& write_markers_;
  config_map broker_settings_;  // the core's settings point to it
  coordinator::group_coordinator core_;
  waiting_answers waiting_;
  std::unique_ptr<session_reporter> sessions_;
  std::deque<std::pair<coordinator::proposal, events::event_list>> to_propose_;
  coordinator::newest_groups::batch_id last_proposed_ = 0;  // to the log, which takes them in the order of ids
  bool is_proposing_ = false;
  bool goes_by_clock_ = false;
  metadata::image_ptr image_;
  periodic_look offsets_look_{host_.make_timer()};
  periodic_look ids_look_{host_.make_timer()};
  sweep topics_;
  sweep shares_;  // the same of share groups
  sweep expired_;
  sweep transactional_ids_;
  say_once broken_groups_{{.keys_max = 1'000, .again_after = std::chrono::minutes(1)}};
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // for the log, which may outlive this
};

}  // namespace jackdaw::broker
