// Gives each open partition the role that the cluster metadata assigns to this broker (replica/lifecycle.hpp), and
// proposes ISR changes for those that it leads. Requests that wait for a leader that resigns get
// NOT_LEADER_OR_FOLLOWER.
//
// A replica stays out of its role in three cases:
//   - An extension reports an obstacle. The partition is `preparing` until the extension has removed it.
//   - A truncation of an earlier role is still running.
//   - The replica has a fault that the controller has not recorded yet (lost_replicas). It resigns only if another
//     replica is in sync.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "context/shard_context.hpp"
#include "follower_steps.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/metadata/records.hpp"
#include "lost_replicas.hpp"
#include "partition_progress.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/topic_configs.hpp"

namespace jackdaw::broker {

// Takes the ISR that a leader wants to the active controller, which answers by a new state of the partition, or by
// partition_store::isr_refused.
using isr_proposer = unique_function<void(const partition_key&, leader_epoch, const replica::isr_proposal& wanted)>;

class partition_roles {
 public:
  partition_roles(shard_context& shard, partition_table& table, topic_configs& configs, partition_progress& progress,
                  follower_steps& steps, lost_replicas& lost, const std::vector<partition_extension*>& extensions)
      : shard_(shard),
        table_(table),
        configs_(configs),
        progress_(progress),
        steps_(steps),
        lost_(lost),
        extensions_(extensions) {}

  // Leaders propose ISRs once this is set. Before that an ISR changes only when the controller changes it by itself.
  void set_isr_proposer(isr_proposer proposer) { proposer_ = std::move(proposer); }
  // Called whenever this broker becomes the leader of any partition.
  void when_leading(unique_function<void(partition&)> f) { leads_ = std::move(f); }
  void isr_refused(partition& p, leader_epoch epoch, std::uint64_t number);
  // Any AlterPartition request allocates a partition; this one changes nothing else.
  void propose_allocation(const partition_key& key, const metadata::partition_state& state);
  // Gives a placeholder its role, without side effects.
  void assign_placeholder(partition& p, const metadata::topic& topic);

  // The partition's state in the newest image, when its log was opened and when it changed.
  void follow(partition& p, const metadata::topic& topic);
  // Call it before follow() for each change, from the one that unfences this process on. The logs need not be open.
  void note_elections(const metadata::delta& change);
  // As follow(), when an obstacle to the role has ended.
  void take_role(partition& p);
  // A replica may be let into the ISR whose broker was fenced, and which has nothing to fetch that would make the
  // leader look.
  void brokers_changed();
  // These followers leave the ISRs that can spare them, as an excluded broker does (replica/slow_followers.hpp).
  void set_slow_followers(std::vector<broker_id> followers);
  void settings_changed(partition& p, const metadata::topic& topic);
  // Whether a fetch by a replica is to be believed.
  protocol::error_code check_replica(const partition& p, const reader_identity& reader,
                                     const fetch_target& target) const;
  // The replica that a client of that rack had better read from, as Kafka's RackAwareReplicaSelector says; -1: this
  // one.
  broker_id nearest_replica(const partition& p, const std::string& rack, offset from) const;
  // The replica acknowledges all records before `from`. True: it asks again for records that it was given, and perhaps
  // couldn't take.
  bool fetched(partition& p, const reader_identity& reader, offset from, offset fetch_offset);
  // Records were appended: replicas that don't fetch them lag.
  void appended(partition& p) {
    if (proposer_) wait_for_lag(p);
  }
  // A recovery attempt has ended. If the records from `intact_end` to `end` are lost, this broker resigns, so that a
  // replica that may have them leads.
  void log_was_recovered(partition& p, offset intact_end, offset end);
  // Empties a leader's log, which then starts at `start`. Only if the partition may start a truncation.
  result<void> restart_log(partition& p, offset start);
  // Once another replica is in sync, this one gives up its role, truncates its log at `from` and fetches the rest.
  void fetch_again(partition& p, offset from);
  // No checksum covers a batch's leader epoch. A log opens only once the metadata is current, so an epoch above the
  // partition's is corrupt. It would hide every later divergence.
  void check_latest_epoch(partition& p);
  // Whether the log lacks records that another replica can serve. It is then not elected if that can be avoided.
  void set_incomplete(const partition_key& key, bool is_incomplete);
  // False unless this replica leads, and another one is in sync.
  bool resign_as_corrupt(partition& p);
  // The log's disk takes no writes: until it does again other replicas lead and are in sync instead, if there are any.
  void mark_unwritable(partition& p);
  void writable_again(partition& p);
  // The partition gives up its role, e.g. because its log is about to be closed. Requests that wait for it get `code`
  // and `why`.
  void resign(partition& p, protocol::error_code code, const std::string& why);
  // Other brokers lead by now, although this broker's metadata does not show it (stale_replicas.hpp).
  void reject_waiting_writes();
  // Calls f(partition) for each one that this broker has been elected to lead, and still prepares.
  template <class F>
  void for_each_unready_leader(F f) const {
    for (const auto& key : preparing_) {
      const auto* p = table_.find(key);
      if (p != nullptr && p->as_preparing() != nullptr && is_elected(key)) f(*p);
    }
  }
  // No preparation starts another attempt.
  void close() { is_closed_ = true; }

 private:
  void lead_on(partition& p, const metadata::topic& topic, const metadata::partition_state& state);
  void lead(partition& p, const metadata::topic& topic, const metadata::partition_state& state);
  bool is_elected(const partition_key& key) const;
  bool defers_role(partition& p);
  bool must_prepare(partition& p, replica::role role, const metadata::partition_state& state);
  task<> prepare(partition_key key);
  void replace_damaged(partition& p);
  void give_way(partition& p);
  void note_eligible(partition& p, leading& l) const;
  void measure_followers(partition& p, leading& l);
  void note_sync(partition& p);
  void count_isr_change(const replica::partition_leader& before, const metadata::partition_state& after);
  void propose_isr(partition& p);
  void wait_for_lag(partition& p);

  shard_context& shard_;
  partition_table& table_;
  topic_configs& configs_;
  partition_progress& progress_;
  follower_steps& steps_;
  lost_replicas& lost_;
  const std::vector<partition_extension*>& extensions_;
  isr_proposer proposer_;
  unique_function<void(partition&)> leads_;
  std::set<partition_key> not_in_sync_;  // led here, and some replica isn't in the ISR
  std::set<partition_key> preparing_;    // have a prepare() task
  std::set<partition_key> forced_;       // elected without a replica that had all records, and not led since
  std::vector<broker_id> slow_;
  std::vector<broker_id> avoided_;  // `slow_`, and the excluded broker
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
