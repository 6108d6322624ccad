#include "jackdaw/admin/partition_health.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {

namespace {

using finding_kind = partition_finding::kind;

template <class Wanted>
broker_ids select(const broker_ids& all, const Wanted& is_wanted) {
  broker_ids out;
  std::copy_if(all.begin(), all.end(), std::back_inserter(out), is_wanted);
  std::sort(out.begin(), out.end());
  return out;
}

const char* verb_for(const broker_ids& all) { return all.size() == 1 ? " is " : " are "; }

class findings {
 public:
  void add(finding_kind is, const partition_state& p, std::string reason, std::string way_out) {
    all_[{is, std::move(reason), std::move(way_out)}][p.topic].push_back(p.id);
  }
  std::vector<partition_finding> take() {
    std::vector<partition_finding> out;
    for (auto& [key, partitions] : all_) {
      const auto& [is, why, way_out] = key;
      std::size_t count = 0;
      for (auto& [topic, ids] : partitions) {
        std::sort(ids.begin(), ids.end());
        count += ids.size();
      }
      out.push_back({{counted(count, "partition") + ' ' + words_for(is), why, way_out}, is, std::move(partitions)});
    }
    return out;
  }

 private:
  std::map<std::tuple<finding_kind, std::string, std::string>, std::map<std::string, std::vector<partition_id>>> all_;
};

constexpr std::string_view if_gone_for_good =
    "; if the data is permanently lost, run an unclean leader election, which loses unreplicated records: jackdaw "
    "topic elect TOPIC:PARTITION --unclean";

// A broker that does not respond may only be paused.
std::string why_offline(const broker_ids& offline, const sick_brokers& sick) {
  const broker_ids silent = select(offline, [&](broker_id b) { return sick.unresponsive.contains(b); });
  const broker_ids down = select(offline, [&](broker_id b) { return !contains(silent, b); });
  std::string text = down.empty() ? "" : name_brokers(down) + verb_for(down) + "down";
  if (!silent.empty()) text += (text.empty() ? "" : ", ") + name_brokers(silent) + verb_for(silent) + "not responding";
  return text;
}

void explain_offline(const partition_state& p, const std::set<broker_id>& up, const sick_brokers& sick, findings& out) {
  const auto is_down = [&](broker_id b) { return !up.contains(b) || contains(p.offline, b); };
  const broker_ids down = select(p.replicas, is_down);
  broker_ids last = p.in_sync;
  std::copy(p.eligible.begin(), p.eligible.end(), std::back_inserter(last));
  const bool needs_all = last.empty();  // to compare their logs
  if (needs_all) last = p.last_known_eligible;
  if (down.empty() && last.empty()) {
    return out.add(finding_kind::offline, p, "the last in-sync replica restarted without its disk",
                   "restore that disk" + std::string(if_gone_for_good));
  }
  last = select(last, is_down);
  if (down.empty()) {
    return out.add(finding_kind::offline, p, "its replicas are online, but no leader has been elected yet",
                   "try again shortly; if this persists, run: jackdaw quorum describe");
  }
  const broker_ids without_disk =
      select(last, [&](broker_id b) { return up.contains(b) && !sick.unresponsive.contains(b); });
  if (!last.empty() && without_disk == last) {
    return out.add(finding_kind::offline, p,
                   "the only complete copy is on a disk that " + name_brokers(last) + " cannot use",
                   "restore that disk and restart the broker" + std::string(if_gone_for_good));
  }
  std::string reason = why_offline(down, sick);
  if (!last.empty() && last != down) reason += ", and only " + name_brokers(last) + " had all acknowledged records";
  if (last == down && down.size() < p.replicas.size())
    reason += ", and the other replicas may lack acknowledged records";
  const broker_ids& missed = last.empty() ? down : last;
  const bool may_run = std::ranges::any_of(missed, [&](broker_id b) { return sick.unresponsive.contains(b); });
  std::string way_out = std::string(may_run ? "resume, reconnect or restart " : "start ") +
                        (missed.size() == 1 || (needs_all && !last.empty()) ? "" : "one of ") + name_brokers(missed);
  if (down.size() < p.replicas.size()) way_out += if_gone_for_good;
  out.add(finding_kind::offline, p, std::move(reason), std::move(way_out));
}

struct cause {
  std::string reason;
  std::string way_out;
};

// Why some replicas aren't in sync.
cause why_missing(const partition_state& p, const std::set<broker_id>& up, const sick_brokers& sick,
                  const broker_ids& missing) {
  if (p.corruption) {
    return {"followers cannot replicate past corrupt records. " + p.corruption->what, p.corruption->way_out};
  }
  const broker_ids down = select(missing, [&](broker_id b) { return !up.contains(b) && sick.condition_of(b).empty(); });
  if (!down.empty()) {
    std::string ids;
    for (const broker_id b : down) ids += (ids.empty() ? "" : ",") + std::to_string(b.value());
    // A broker holds one replica of a partition at most.
    const std::size_t wanted = p.replicas.size() - p.adding.size();
    const char* const others = up.size() >= wanted       ? "reassign"
                               : up.size() + 1 == wanted ? "add a broker and reassign"
                                                         : "add brokers and reassign";
    return {name_brokers(down) + verb_for(down) + "down", "start " + std::string(down.size() == 1 ? "it" : "them") +
                                                              "; or " + others +
                                                              " the replicas: jackdaw cluster decommission " + ids};
  }
  // Metadata also lists the replicas of a fenced broker as offline.
  const broker_ids failed =
      select(missing, [&](broker_id b) { return contains(p.offline, b) && sick.condition_of(b).empty(); });
  if (!failed.empty()) {
    return {name_brokers(failed) + (failed.size() == 1 ? " has" : " have") +
                " lost the log directory that holds this replica",
            "repair or replace the disk and restart the broker; see: jackdaw cluster log-dirs. To rebuild the replicas "
            "on other brokers, run: jackdaw reassign run --balance"};
  }
  for (const broker_id b : missing) {
    if (const auto condition = sick.condition_of(b, p.leader); !condition.empty())
      return {name_brokers({b}) + ' ' + condition, "it rejoins the ISR automatically when it has recovered"};
  }
  const broker_ids copied = select(missing, [&](broker_id b) { return contains(p.adding, b); });
  if (copied == missing) {
    return {"a reassignment is copying it to " + name_brokers(copied),
            "no action needed; check progress with: jackdaw reassign status"};
  }
  const broker_ids behind = select(missing, [&](broker_id b) { return !contains(p.adding, b); });
  return {
      name_brokers(behind) + verb_for(behind) + "online, but " + (behind.size() == 1 ? "hasn't" : "haven't") +
          " caught up with the leader",
      "followers catch up automatically; if the lag persists, check the broker's server log, its disk and jackdaw top"};
}

void explain_leader(const partition_state& p, const sick_brokers& sick, findings& out) {
  const broker_id first = p.replicas.front();
  if (p.leader == first) return;
  const std::string leads =
      "broker " + std::to_string(p.leader.value()) + " leads instead of " + std::to_string(first.value()) + ", which ";
  if (const auto condition = sick.condition_of(first); !condition.empty())
    return out.add(finding_kind::not_preferred, p, leads + condition, "wait for the preferred replica to recover");
  if (contains(p.in_sync, first)) {
    return out.add(finding_kind::not_preferred, p, leads + "is in sync again",
                   "run jackdaw topic elect, or wait if auto.leader.rebalance.enable is true");
  }
  out.add(finding_kind::not_preferred, p, leads + "is not in sync", "wait for the preferred replica to catch up");
}

// As metadata::partition_state::effective_min_isr(). `adding` comes from another response than `replicas`.
std::int32_t demanded(const partition_state& p) {
  const auto factor = std::ranges::count_if(p.replicas, [&p](broker_id id) { return !contains(p.adding, id); });
  return std::min(p.min_in_sync, static_cast<std::int32_t>(factor));
}

std::string wants(const partition_state& p) {
  return "min.insync.replicas is " + std::to_string(p.min_in_sync) + ", and " + std::to_string(p.in_sync.size()) +
         (p.in_sync.size() == 1 ? " is" : " are") + " in sync";
}

void explain_in_sync(const partition_state& p, const std::set<broker_id>& up, const sick_brokers& sick, findings& out) {
  const broker_ids missing = select(p.replicas, [&](broker_id b) { return !contains(p.in_sync, b); });
  const auto in_sync = static_cast<std::int32_t>(p.in_sync.size());
  if (missing.empty()) {
    if (in_sync > demanded(p) || in_sync < 2) return;
    return out.add(
        finding_kind::none_to_spare, p,
        wants(p) + ": all replicas are healthy, but if one stops, writes with acks=all are rejected",
        "increase the replication factor: jackdaw reassign run TOPIC --replicas " + std::to_string(in_sync + 1));
  }
  const cause why = why_missing(p, up, sick, missing);
  if (in_sync < demanded(p)) {
    return out.add(finding_kind::below_min_in_sync, p, wants(p) + ": writes with acks=all are rejected; " + why.reason,
                   why.way_out);
  }
  if (in_sync == demanded(p)) {
    return out.add(finding_kind::at_min_in_sync, p,
                   wants(p) + ": if one more replica stops, " +
                       (in_sync == 1 ? "the partition goes offline; " : "writes with acks=all are rejected; ") +
                       why.reason,
                   why.way_out);
  }
  out.add(finding_kind::under_replicated, p, why.reason, why.way_out);
}

}  // namespace

const char* words_for(finding_kind kind) noexcept {
  switch (kind) {
    case finding_kind::offline: return "offline (no leader)";
    case finding_kind::below_min_in_sync: return "below min.insync.replicas";
    case finding_kind::at_min_in_sync: return "under-replicated, at min.insync.replicas";
    case finding_kind::none_to_spare: return "without a spare replica";
    case finding_kind::under_replicated: return "under-replicated";
    case finding_kind::not_preferred: return "not led by the preferred replica";
  }
  return "";
}

const char* name_of(finding_kind kind) noexcept {
  switch (kind) {
    case finding_kind::offline: return "offline";
    case finding_kind::below_min_in_sync: return "below_min_in_sync";
    case finding_kind::at_min_in_sync:
    case finding_kind::none_to_spare: return "at_min_in_sync";
    case finding_kind::under_replicated: return "under_replicated";
    case finding_kind::not_preferred: return "not_preferred";
  }
  return "";
}

std::vector<partition_finding> explain(const std::vector<partition_state>& partitions, const std::set<broker_id>& up,
                                       const sick_brokers& sick) {
  findings out;
  for (const auto& p : partitions) {
    if (p.replicas.empty()) continue;
    if (p.leader.value() < 0) {
      explain_offline(p, up, sick, out);
      continue;
    }
    if (!p.obstacle.empty()) {
      out.add(finding_kind::offline, p, name_brokers({p.leader}) + " was elected, but reports that " + p.obstacle,
              "wait for the recovery; if this persists, see that broker's server log");
      continue;
    }
    explain_in_sync(p, up, sick, out);
    explain_leader(p, sick, out);
  }
  return out.take();
}

std::vector<partition_finding> if_stopped(const std::vector<partition_state>& partitions, broker_id stopped) {
  findings out;
  for (const auto& p : partitions) {
    if (!contains(p.in_sync, stopped)) continue;
    const auto left = static_cast<std::int32_t>(p.in_sync.size()) - 1;
    if (left == 0) {
      const bool is_only = p.replicas.size() == 1;
      out.add(finding_kind::offline, p, is_only ? "its only replica is on this broker" : "no other replica is in sync",
              is_only ? "reassign it with --replicas, or accept that it is offline while the broker is down"
                      : "wait for other replicas to join the ISR; see: jackdaw cluster explain");
    } else if (left < demanded(p)) {
      out.add(finding_kind::below_min_in_sync, p,
              "min.insync.replicas is " + std::to_string(p.min_in_sync) + ", and only " + std::to_string(left) +
                  (left == 1 ? " replica" : " replicas") + " would be in sync: writes with acks=all would be rejected",
              p.in_sync.size() < p.replicas.size()
                  ? "wait for other replicas to join the ISR; see: jackdaw cluster explain"
                  : "reassign the replicas with --replicas, or lower min.insync.replicas");
    }
  }
  return out.take();
}

std::string format_partitions(const std::map<std::string, std::vector<partition_id>>& partitions) {
  std::string out;
  for (const auto& [topic, ids] : partitions) out += (out.empty() ? "" : " ") + topic + ":" + format_partitions(ids);
  return out;
}

}  // namespace jackdaw::admin
