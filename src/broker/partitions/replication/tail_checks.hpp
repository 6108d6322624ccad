// Runs replica::tail_check for the partitions whose leader has an unconfirmed tail.
//
// A tail is unconfirmed from the recovery of a log until its replica is an in-sync follower, has appended as the
// leader, or has ruled out all other replicas. An elected replica is `preparing` while it waits for their responses:
// for replica.lag.time.max.ms if they are online, and otherwise until broker.session.timeout.ms after this broker
// joined.
//
// Once a handover is proposed, the replica does not lead in that leader epoch unless the controller rejects it.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/replica/tail_check.hpp"
#include "partition_roles.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

// The follower's part. `end` is where its verified records end.
bool extends_leader_log(const partition& p, offset end, const metadata::partition_state& state, broker_id self,
                        const replica::leader_log& leader);

// Confirms the tail of an in-sync follower, unless its leader may still be missing a replica's response.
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
    return !p.notes().is_tail_unconfirmed || from <= p.log().log_end_offset() || check_late(p.key(), follower);
  }
  void isr_refused(partition& p, leader_epoch epoch, std::uint64_t number);
  // Whether the replica could be elected, and has not been checked. A restart must then not count as a clean one.
  bool is_due(const partition& p) const;

 private:
  struct progress;
  using peer = replica::tail_check::peer;

  // Null unless the metadata names this broker as the leader, and the tail is unconfirmed.
  const metadata::partition_state* state_if_checked(partition& p);
  progress& progress_of(partition& p, const metadata::partition_state& state);
  std::vector<peer> peers_of(const metadata::partition_state& state) const;
  bool must_wait(partition& p, const metadata::partition_state& state);
  bool check_late(const partition_key& key, broker_id follower);
  replica::tail_check::waits_for waits_of(const partition& p, const progress& current);
  void propose_handover(partition& p, const metadata::partition_state& state, progress& current);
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
