// Runs replica::tail_check for the partitions whose leader has not confirmed its tail.
//
// An elected replica with an unconfirmed tail is `preparing` while it waits for responses: for replica.lag.time.max.ms
// from online replicas, and from the others until broker.session.timeout.ms after this broker joined.
//
// A proposed handover can be applied until the partition epoch changes, so the replica does not lead before that.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/replica/tail_check.hpp"
#include "partition_roles.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

inline bool is_tail_confirmed(const partition& p) { return p.notes().tail == replica::tail_state::confirmed; }

// The follower's part. `end` is where its verified records end.
bool extends_leader_log(const partition& p, offset end, const replica::leader_log& leader);
// An in-sync follower has all records of its leader, and is as certain of its tail as that leader.
void confirm_follower_tail(const shard_context& shard, partition& p);

class tail_checks final : public partition_extension {
 public:
  tail_checks(shard_context& shard, partition_table& table, topic_configs& configs, partition_roles& roles)
      : shard_(shard), table_(table), configs_(configs), roles_(roles) {}

  // This broker has joined the cluster.
  void start() { joined_at_ = shard_.now.steady; }
  std::optional<std::string_view> obstacle_to(replica::role role, partition& p) override;
  // False if the leader must check this follower's log first, because the fetch would truncate it.
  bool admits_fetch(const partition& p, broker_id follower, offset from) {
    return is_tail_confirmed(p) || from <= p.log().log_end_offset() || check_late(p.key(), follower);
  }
  void isr_refused(partition& p, std::uint64_t number);
  // Whether a shutdown interrupts the wait of a replica that can be elected. It must then not count as a clean one.
  bool must_resume_after_restart(const partition& p) const;

 private:
  struct progress;
  using peer = replica::tail_check::peer;

  // Null unless the metadata names this broker as the leader, and the tail is not confirmed.
  const metadata::partition_state* state_to_check(const partition* p) const;
  progress& progress_of(partition& p, const metadata::partition_state& state);
  std::vector<peer> peers_of(const metadata::partition_state& state) const;
  duration response_timeout(const partition& p);
  bool must_wait(partition& p, const metadata::partition_state& state);
  bool check_late(const partition_key& key, broker_id follower);
  void propose_handover(partition& p, const metadata::partition_state& state, const peer& successor);
  void query(const partition_key& key, broker_id to);
  task<> send_queries(broker_id to);
  task<> send_query(broker_id to);

  shard_context& shard_;
  partition_table& table_;
  topic_configs& configs_;
  partition_roles& roles_;
  std::optional<time_point> joined_at_;
  std::map<broker_id, std::set<partition_key>> queued_;  // a broker has an entry while its send_queries() runs
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
