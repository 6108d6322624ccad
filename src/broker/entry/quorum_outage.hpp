// The period during which a broker knows no active controller. Shard 0 polls the other nodes, assesses their reports
// (outage_evidence.hpp) and publishes the result to all shards.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "context/waits.hpp"
#include "jackdaw/coordinator/local_heartbeats.hpp"
#include "outage_evidence.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// One per shard, used on its thread.
class quorum_outage {
 public:
  explicit quorum_outage(shard_state& shard) : shard_(shard) {}

  // Both are idempotent.
  void begin();
  void end();

  // Nothing if there is no outage.
  std::optional<time_point> since() const noexcept { return since_; }
  const outage_status& status() const noexcept { return status_; }
  // On shard 0: the state from which to answer a heartbeat, for immediate use. Nothing if this broker must not answer.
  std::optional<coordinator::local_groups> local_groups();

 private:
  struct dated_report {
    node_report report;
    time_point received;
  };

  task<> monitor();
  void stop_leading_if_fenced(time_point partitioned_since);
  outage_evidence collect_evidence() const;
  task<> poll(broker_id id, bool is_voter);
  task<std::optional<node_report>> request_report(peer_address address, peer_lane lane);
  void publish(const outage_status& status);

  shard_state& shard_;
  std::optional<time_point> since_;
  outage_status status_;
  // The rest is used on shard 0 only.
  std::map<broker_id, dated_report> reports_;
  std::set<broker_id> polls_in_flight_;
  config_map broker_settings_;  // `around_` points to it
  std::optional<coordinator::surroundings> around_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
