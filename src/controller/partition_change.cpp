#include "partition_change.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "partition_steps.hpp"
#include "unallocated.hpp"

namespace jackdaw::controller {
namespace {

using metadata::broker_list;
using metadata::partition_state;

template <class Wanted>
broker_list filtered(const broker_list& list, Wanted wanted) {
  if (std::all_of(list.begin(), list.end(), wanted)) return list;
  std::vector<broker_id> kept;
  std::copy_if(list.begin(), list.end(), std::back_inserter(kept), wanted);
  return broker_list(std::span<const broker_id>(kept));
}

// What a broker has just said of its replica.
struct replica_report {
  broker_id broker;
  uuid where;
};

class partition_step {
 public:
  partition_step(cluster_rules& rules, const metadata::topic& topic, const partition_state& before,
                 partition_state wanted, const replica_report& report = {})
      : rules_(rules),
        topic_(topic.id()),
        demands_(wanted.is_unallocated ? cluster_rules::topic_demands{} : rules.demands_of(topic)),
        before_(before),
        next_(std::move(wanted)),
        report_(report) {}

  // `extents`: see next_state(); null: not known.
  std::optional<partition_state> run(leader_choice choice, const replica_extents* extents = nullptr) {
    extents_ = extents;
    if (before_.is_unallocated) next_.isr = unallocated_isr(rules_, next_);
    finish_move();
    if (!before_.is_unallocated) {
      settle_eligible();
      forget_corrupt_replica();
      forget_replaced_disks();
      doubt_last_leader();
    } else if (!next_.is_unallocated) {
      next_.elr = eligible_at_allocation(rules_, demands_.min_insync_replicas, next_);
    }
    elect(choice);
    if (next_.leader != broker_id{}) {
      const auto is_awaited = [this](broker_id id) {
        return !next_.isr.contains(id) && !next_.elr.contains(id) && rules_.has_log(next_, id);
      };
      const bool may_compare = !recovers_ && rules_.has_eligible_replicas() && is_below_min(next_.isr.size());
      next_.last_known_elr = may_compare ? filtered(next_.last_known_elr, is_awaited) : broker_list{};
      if (has_won_tie()) next_.last_known_elr = {next_.leader};  // see is_elected_uncleanly()
    }
    // A leader whose process ended unclean goes on in a new epoch: its new records aren't the ones that it lost.
    const bool begins_anew = recovers_ || (next_.leader != broker_id{} && rules_.has_unclean_end(next_.leader));
    if (next_ == before_ && !begins_anew) return std::nullopt;
    // With a new leader epoch, brokers that aren't replicas any more stop following.
    const bool has_lost_replicas = !without(before_.replicas, next_.replicas).empty();
    if (next_.leader != before_.leader || has_lost_replicas || begins_anew) ++next_.leader_epoch;
    ++next_.partition_epoch;
    check_step(before_, next_);
    const bool may_lose_records = choice == leader_choice::unclean || demands_.allows_unclean_election;
    JD_ASSERT(may_lose_records || !next_.isr.empty() || !leaves_records_behind(before_, next_.replicas),
              before_.partition_epoch.value());
    return std::move(next_);
  }

 private:
  void finish_move() {
    if (!next_.adding_replicas.empty() || !next_.removing_replicas.empty()) {
      const auto isr = without(next_.isr, next_.removing_replicas);
      const auto& adding = next_.adding_replicas;
      const bool has_all =
          !isr.empty() && std::all_of(adding.begin(), adding.end(), [&](broker_id id) { return isr.contains(id); });
      // A lower replication factor must not remove an in-sync replica while a target replica is out of sync.
      const std::size_t removing = next_.removing_replicas.size();
      // It keeps waiting while that replica restarts.
      const bool may_be_needed = isr.size() < next_.isr.size() || before_.removing_replicas == next_.removing_replicas;
      const bool shrinks_isr =
          adding.size() < removing && may_be_needed && isr.size() + removing < next_.replicas.size();
      // The move waits if it would remove an active leader and leave no active replica in the ISR.
      if (has_all && !shrinks_isr && (is_anybody_active(isr) || !rules_.is_active(next_.leader))) {
        next_.replicas = without(next_.replicas, next_.removing_replicas);
        next_.isr = isr;
        next_.adding_replicas = next_.removing_replicas = {};
        next_.is_balancing = false;
      }
    }
    const auto has_replica = [&](broker_id id) { return next_.replicas.contains(id); };
    next_.last_known_elr = filtered(next_.last_known_elr, has_replica);
    next_.lost_replicas = filtered(next_.lost_replicas, has_replica);
    next_.directories.keep_only(next_.replicas);
  }

  bool is_anybody_active(const broker_list& list) const {
    return std::any_of(list.begin(), list.end(), [&](broker_id id) { return rules_.is_active(id); });
  }

  bool is_below_min(std::size_t in_sync) const { return in_sync < required_isr(next_, demands_.min_insync_replicas); }

  // While the ISR is below min.insync.replicas nothing is acknowledged, so a replica that was in sync when it fell
  // below still has all acknowledged records.
  void settle_eligible() {
    const bool was_below_min = is_below_min(before_.isr.size());
    const auto had_all = [&](broker_id id) {
      return before_.isr.contains(id) || (was_below_min && before_.elr.contains(id));
    };
    const auto is_eligible = [&](broker_id id) {
      if (!had_all(id) || next_.isr.contains(id) || !has_lost_nothing(id)) return false;
      return !next_.lost_replicas.contains(id) || is_read_only(id);
    };
    if (!rules_.has_eligible_replicas()) {
      next_.elr = next_.isr.empty() ? filtered(next_.replicas, is_eligible) : broker_list{};
      return;
    }
    if (!is_below_min(next_.isr.size())) {
      next_.elr = next_.last_known_elr = {};
      return;
    }
    next_.elr = filtered(next_.replicas, is_eligible);
    if (next_.isr.empty() && !before_.isr.empty()) remember_last();
    for (const broker_id id : next_.replicas) {
      if (had_all(id) && rules_.has_unclean_end(id) && !next_.isr.contains(id) && !next_.elr.contains(id)) remember(id);
    }
  }

  // A replica that loses its eligibility by an unclean shutdown may still have records that the last leader loses
  // later, as after a kill. So a comparison of logs waits for it (KIP-966's last known ELR).
  void remember(broker_id id) {
    if (!rules_.has_log(next_, id)) return;
    if (next_.lost_replicas.contains(id) || next_.last_known_elr.contains(id)) return;
    next_.last_known_elr = with(next_.last_known_elr, id);
    if (next_.isr.empty()) next_.leader_recovering = true;
  }

  // A corrupt log must not delay the election. An import sets the last known ELR even if ELR is disabled.
  void forget_corrupt_replica() {
    auto& last = next_.last_known_elr;
    if (report_.where != metadata::damaged_directory || next_.replicas.size() == 1 || last.empty()) return;
    // Without the last leader's log, all replicas are compared.
    last = next_.isr.empty() && last[0] == report_.broker ? broker_list{} : without(last, report_.broker);
    if (next_.isr.empty() && last.empty()) next_.leader_recovering = false;
  }

  // Only the last leader's log is awaited even after its broker has returned without it.
  void forget_replaced_disks() {
    const auto last = next_.last_known_elr;
    next_.last_known_elr = filtered(last, [&](broker_id id) {
      return id == last[0] || rules_.has_log(next_, id) || rules_.is_log_away(next_, id);
    });
  }

  // The right to lead belongs to a log on a disk: it waits for a disk that is away, and passes to no other log.
  bool has_lost_nothing(broker_id id) const {
    const bool names_its_log = id == report_.broker && !metadata::is_no_directory(report_.where);
    if (names_its_log && next_.replicas.size() > 1 && !rules_.has_log(before_, id)) return false;
    return !rules_.may_lack_records(next_, id) || rules_.is_log_away(next_, id);
  }

  // A replica whose log only takes no writes has everything: it is lost and eligible.
  bool is_read_only(broker_id id) const {
    if (id == report_.broker) return report_.where == metadata::read_only_directory;
    return before_.lost_replicas.contains(id) && before_.elr.contains(id);
  }

  void remember_last() {
    const broker_id last = before_.leader != broker_id{} ? before_.leader : before_.isr[0];
    const auto others = without(next_.last_known_elr, last);
    next_.last_known_elr = next_.replicas.contains(last) ? broker_list{last} : broker_list{};
    for (const broker_id id : others) next_.last_known_elr = with(next_.last_known_elr, id);
    next_.leader_recovering = !others.empty();
  }

  // The last leader is back, maybe without its newest records. If nobody with rights comes back, whoever is there then
  // is asked how long his log is (longest_logs.hpp).
  void doubt_last_leader() {
    if (!next_.isr.empty() || next_.last_known_elr.size() != 1) return;
    const broker_id last = next_.last_known_elr[0];
    if (!rules_.is_active(last) || !rules_.may_lack_records(next_, last)) return;
    if (!rules_.can_serve(next_, last)) {
      // The broker's unclean end is forgotten when it is unfenced, and the log may be reported later.
      if (rules_.has_unclean_end(last) && rules_.has_log(next_, last)) next_.leader_recovering = true;
      return;
    }
    // A broker with an unclean shutdown has registered again, and is about to be unfenced.
    const auto is_other = [&](broker_id id) {
      return id != last && (rules_.can_serve(next_, id) || rules_.has_unclean_end(id));
    };
    const bool is_only_one = next_.elr.empty() && std::none_of(next_.replicas.begin(), next_.replicas.end(), is_other);
    if (!is_only_one) next_.leader_recovering = true;
  }

  // Whether the broker can lead, and has every acknowledged record.
  bool can_lead(broker_id id) const {
    return rules_.can_serve(next_, id) && (next_.isr.empty() ? next_.elr : next_.isr).contains(id);
  }

  void elect(leader_choice choice) {
    const auto is_first_choice = [this](broker_id id) { return can_lead(id) && !rules_.is_last_choice(topic_, id); };
    if (choice == leader_choice::preferred && is_first_choice(next_.replicas[0])) return lead(next_.replicas[0]);
    const broker_id leader = next_.leader;
    const bool can_continue = next_.isr.contains(leader) && can_lead(leader);
    if (can_continue && !rules_.is_excluded(leader)) return;
    if (rules_.must_keep_leader(topic_, next_)) return;
    for (const broker_id id : next_.replicas) {
      if (is_first_choice(id)) return lead(id);
    }
    if (can_continue) return;
    for (const broker_id id : next_.replicas) {
      if (can_lead(id)) return lead(id);
    }
    if (next_.isr.contains(leader) && rules_.is_stopping(leader) && !next_.lost_replicas.contains(leader)) return;
    if (const auto id = risky_leader(choice)) return lead_recovering(*id);
    next_.leader = broker_id{};
  }

  // No replica that surely has all records can lead. Then the last leader may, if the ISR and ELR are empty; and any
  // replica, if the topic allows the loss of records.
  std::optional<broker_id> risky_leader(leader_choice choice) const {
    const bool is_allowed = choice == leader_choice::unclean || demands_.allows_unclean_election;
    const auto& last = next_.last_known_elr;
    const bool is_last_hope = is_allowed || (next_.isr.empty() && next_.elr.empty());
    const bool is_trusted = last.size() == 1 && !is_last_leader_in_doubt(next_);
    if (is_last_hope && is_trusted && rules_.can_serve(next_, last[0])) return last[0];
    if (!is_allowed) return std::nullopt;
    auto usable = filtered(next_.replicas, [this](broker_id id) { return rules_.can_serve(next_, id); });
    // An operator's word is needed for older copies, and for a log that begins anew: the newest one may be back.
    if (choice == leader_choice::unclean) {
      const auto has_copy = [this](broker_id id) {
        return extents_ != nullptr && extents_->contains(id) && extents_->at(id).last != leader_epoch{};
      };
      const auto is_there = [this](broker_id id) {
        return rules_.is_active(id) && (!next_.lost_replicas.contains(id) || !rules_.has_log(next_, id));
      };
      const auto copies = filtered(next_.replicas, [&](broker_id id) { return is_there(id) && has_copy(id); });
      if (!copies.empty()) usable = copies;
      if (usable.empty()) usable = filtered(next_.replicas, is_there);
    }
    if (usable.empty()) return std::nullopt;
    // An adding replica may be empty, so only an operator can elect it while all original replicas are offline.
    if (choice != leader_choice::unclean && next_.adding_replicas.contains(usable[0])) return std::nullopt;
    // Several are compared first (longest_logs.hpp).
    if (usable.size() > 1 && choice != leader_choice::unclean) return std::nullopt;
    return extents_ == nullptr ? usable[0] : longest_log(usable, *extents_, before_.last_known_elr);
  }

  // A replica in the ISR or ELR that was not available may have a longer log.
  bool has_won_tie() const {
    return recovers_ && extents_ != nullptr && before_.isr.empty() && before_.elr.empty() &&
           is_tie(next_.leader, *extents_, before_.last_known_elr);
  }

  void lead(broker_id id) {
    next_.leader = id;
    if (next_.isr.contains(id)) return;
    next_.isr = {id};
    next_.leader_recovering = false;
    next_.elr = is_below_min(1) ? without(next_.elr, id) : broker_list{};
  }

  // The leader may lack records that other replicas in the ISR or ELR have, so these leave both.
  void lead_recovering(broker_id id) {
    next_.leader = id;
    next_.isr = {id};
    next_.elr = {};
    next_.leader_recovering = true;
    recovers_ = true;
    // Its log counts from now on, wherever that is: the broker will say so.
    if (rules_.has_log(next_, id)) return;
    next_.directories.set(id, rules_.directory_for(id));
    next_.lost_replicas = without(next_.lost_replicas, id);
  }

  const cluster_rules& rules_;
  uuid topic_;
  cluster_rules::topic_demands demands_;
  const partition_state& before_;
  partition_state next_;
  replica_report report_;
  const replica_extents* extents_ = nullptr;
  bool recovers_ = false;  // was elected in this step, and may lack records
};

// The replicas that may stay in the ISR.
broker_list isr_in_line(const cluster_rules& rules, const uuid& topic, const partition_state& s) {
  auto trusted = filtered(s.isr, [&](broker_id id) { return !rules.is_distrusted(s, id); });
  // If the cluster keeps no eligible replicas, the last one stays (KIP-966 calls it the last replica standing).
  if (trusted.empty() && !rules.has_eligible_replicas()) trusted = s.isr;
  const bool keeps_leader = rules.must_keep_leader(topic, s);
  auto active =
      filtered(trusted, [&](broker_id id) { return rules.can_serve(s, id) || (keeps_leader && id == s.leader); });
  if (!active.empty()) return active;
  if (trusted.contains(s.leader) && rules.is_stopping(s.leader) && !s.lost_replicas.contains(s.leader))
    return {s.leader};
  return rules.has_eligible_replicas() ? broker_list{} : trusted;
}

// Removes an excluded broker, unless the partition needs it.
broker_list without_excluded(cluster_rules& rules, const metadata::topic& topic, const partition_state& s) {
  auto others = filtered(s.isr, [&rules](broker_id id) { return !rules.is_excluded(id); });
  if (others.size() == s.isr.size()) return others;
  const auto needed =
      std::max(required_isr(s, rules.demands_of(topic).min_insync_replicas), isr_size_without_slow_replica);
  const auto serving = filtered(others, [&](broker_id id) { return rules.can_serve(s, id); });
  const auto after_reassignment =
      without(without(serving, s.removing_replicas), s.adding_replicas).size() + s.adding_replicas.size();
  const bool keeps_leading = rules.is_excluded(s.leader) && rules.must_keep_leader(topic.id(), s);
  return keeps_leading || std::min(serving.size(), after_reassignment) < needed ? s.isr : others;
}

}  // namespace

std::optional<partition_state> next_state(cluster_rules& rules, const metadata::topic& topic,
                                          const partition_state& before, partition_state wanted, leader_choice choice,
                                          const replica_extents* extents) {
  return partition_step(rules, topic, before, std::move(wanted)).run(choice, extents);
}

bool may_be_out_of_line(const cluster_rules& rules, const partition_state& s) {
  if (s.is_unallocated && s.isr.size() < s.replicas.size() && s.isr != unallocated_isr(rules, s)) return true;
  const auto is_active = [&rules](broker_id id) { return rules.is_active(id) && !rules.is_excluded(id); };
  return !rules.can_serve(s, s.leader) || !std::all_of(s.isr.begin(), s.isr.end(), is_active) || !s.elr.empty();
}

std::optional<partition_state> in_line(cluster_rules& rules, const metadata::topic& topic,
                                       const partition_state& before, leader_choice choice,
                                       const replica_extents* extents) {
  auto wanted = before;
  if (!before.is_unallocated) {
    wanted.isr = isr_in_line(rules, topic.id(), before);
    wanted.isr = without_excluded(rules, topic, wanted);
  }
  return next_state(rules, topic, before, std::move(wanted), choice, extents);
}

std::optional<partition_state> with_replica_in(cluster_rules& rules, const metadata::topic& topic,
                                               const partition_state& before, broker_id broker, const uuid& where) {
  auto wanted = before;
  const bool is_usable = !metadata::is_no_directory(where);
  wanted.lost_replicas = without(before.lost_replicas, broker);
  if (!is_usable) wanted.lost_replicas = with(wanted.lost_replicas, broker);
  if (is_usable && rules.names_directory(before, broker, where)) wanted.directories.set(broker, where);
  // Without eligible replicas, the last ISR member would stay, lead again and truncate the others.
  if (where == metadata::damaged_directory && before.replicas.size() > 1) wanted.isr = without(wanted.isr, broker);
  wanted.isr = isr_in_line(rules, topic.id(), wanted);
  auto next = partition_step(rules, topic, before, std::move(wanted), {broker, where}).run(leader_choice::keep);
  // The leader still counts the records that the replica had before it lost them. In a new epoch only new fetches
  // count.
  const bool is_back = next && next->lost_replicas.size() < before.lost_replicas.size();
  const bool goes_on_leading = is_back && next->leader.value() >= 0 && next->leader == before.leader;
  if (goes_on_leading && next->leader_epoch == before.leader_epoch) ++next->leader_epoch;
  return next;
}

bool is_last_leader_in_doubt(const partition_state& s) {
  return s.isr.empty() && s.leader_recovering && s.last_known_elr.size() == 1 && s.replicas.size() > 1;
}

bool leaves_records_behind(const partition_state& s, const broker_list& replicas) {
  if (s.is_unallocated) return false;
  const auto& have_all = !s.isr.empty() ? s.isr : !s.elr.empty() ? s.elr : s.last_known_elr;
  return !have_all.empty() &&
         std::none_of(have_all.begin(), have_all.end(), [&replicas](broker_id id) { return replicas.contains(id); });
}

}  // namespace jackdaw::controller
