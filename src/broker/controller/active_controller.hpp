// The controller's decisions while this node leads the quorum: each is made on the newest state, entries in flight
// included, and answered when every shard of this process has the new state.
//
//   submit --decide--> records --propose--> in flight --committed, published--> done
//                        |                      '--leadership lost--> done with errc::not_leader
//                        '--none--> done when the entries in flight before it are done
//
// Made when this node leads and has applied all entries that were committed before; destroyed when it ceases to lead,
// and with it every decision that isn't committed.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "decide_function.hpp"
#include "event_outbox.hpp"
#include "events/derive.hpp"
#include "quorum/quorum.hpp"
#include "state/cluster_state.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class active_controller {
 public:
  active_controller(shard_context& control_shard, quorum& q, const cluster_state& state, event_outbox& outbox,
                    const stopping_nodes& stopping);

  // Every decision is preceded by controller::upgrade_metadata(), so an upgrade that could not be written is repeated.
  // `done` runs once, at once or later: with errc::not_leader, errc::closed, errc::io, errc::no_space or
  // errc::too_large if the decision failed.
  void submit(decide_function decide, unique_function<void(result<void>)> done, const events::origin& from = {});
  // The same for a decision that can replace healthy leaders. If it does, its records are discarded, these leaders hand
  // over, and `decide` runs again. It must therefore be repeatable, and it and `from` must be valid until `done` runs.
  void submit_planned(decide_function decide, unique_function<void(result<void>)> done,
                      const events::origin& from = {});
  // Waits for an entry that was proposed otherwise: `done` as in submit().
  void wait_for(raft_index index, unique_function<void(result<void>)> done);
  // The epoch for a new registration: above all epochs that were given out.
  broker_epoch next_broker_epoch() const noexcept { return broker_epoch{quorum_.raft()->last_index().value() + 1}; }

  // For a cluster that has no session key.
  const std::string& new_session_key() const noexcept { return new_session_key_; }

  // Entries up to here are committed and applied.
  void applied(raft_index up_to);
  // Every shard has the state up to this entry.
  void published(raft_index up_to);
  struct submission {
    raft_index index;  // of the decision's entry; of the last entry before it if it had no records
    unique_function<void(result<void>)> done;
  };
  // Decisions that are committed, but not published yet: the caller answers them when they are.
  std::deque<submission> take_committed();
  // Answers the decisions in flight with `why`; none may be submitted afterwards.
  void abandon(const error& why);

 private:
  struct planned_decision;

  result<void> propose(std::vector<metadata::record> records, const events::origin& from);
  void drop_newest_if_idle();
  void try_planned(const std::shared_ptr<planned_decision>& decision);
  void hand_over(const std::shared_ptr<planned_decision>& decision);
  void abandon_handovers(const error& why);

  shard_context& shard_;
  quorum& quorum_;
  const cluster_state& state_;
  event_outbox& outbox_;
  const stopping_nodes& stopping_;
  const std::string new_session_key_;
  // The newest state, entries in flight included; null while there are none.
  std::unique_ptr<metadata::image_builder> newest_;
  raft_index last_proposed_;
  std::deque<submission> in_flight_;
  std::vector<std::shared_ptr<planned_decision>> handing_over_;
  bool is_abandoned_ = false;
  task_scope tasks_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
