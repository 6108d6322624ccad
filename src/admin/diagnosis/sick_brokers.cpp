#include "jackdaw/admin/sick_brokers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {
namespace {

using slow_follower_list = std::vector<sick_brokers::slow_follower>;

constexpr std::size_t listed_leaders_max = 5;
constexpr const char* slow_broker_checks =
    "check its host for a paused process, CPU limits, swapping, a slow disk (iostat -x) and packet loss";

bool is_reported_slow(const sick_brokers& sick, broker_id follower, broker_id by) {
  return std::ranges::any_of(sick.slow, [&](const auto& s) { return s.leader == by && s.follower == follower; });
}

std::string join_evidence(std::vector<std::string> clauses) {
  if (const auto count = clauses.size(); count > listed_leaders_max) {
    clauses.resize(listed_leaders_max);
    clauses.push_back("and " + counted(count - listed_leaders_max, "more leader"));
  }
  return fmt::format("{}", fmt::join(clauses, "; "));
}

std::string measured_delays(const slow_follower_list& reports) {
  std::vector<std::string> clauses;
  for (const auto& r : reports) {
    clauses.push_back(
        fmt::format("broker {} waited up to {} ms for broker {} and {} ms for other replicas (slow for {} s)",
                    r.leader.value(), r.delay_ms, r.follower.value(), r.other_delay_ms, r.slow_for_ms / 1000));
  }
  return join_evidence(std::move(clauses));
}

node_problem exclusion_problem(broker_id id, const broker_ids& leaders, const slow_follower_list& reports,
                               bool is_unresponsive) {
  return {"broker_excluded",
          {fmt::format("Broker {} is excluded{}", id.value(), is_unresponsive ? " and not responding" : ""),
           fmt::format("{} reported it as a slow follower{}{}", name_brokers(leaders), reports.empty() ? "" : ": ",
                       measured_delays(reports)),
           std::string(slow_broker_checks) + ". It is readmitted automatically when it keeps up again"},
          false,
          id};
}

node_problem unresponsive_problem(broker_id id, const slow_follower_list& reports) {
  return {"broker_unresponsive",
          {fmt::format("Broker {} is not responding to the active controller", id.value()),
           "its process is paused or blocked, or its host or network has failed" +
               (reports.empty() ? "" : "; " + measured_delays(reports)),
           fmt::format("check its process, its server log and its network; it rejoins automatically. If it is gone "
                       "permanently, run: jackdaw cluster decommission {}",
                       id.value())},
          false,
          id};
}

node_problem slow_follower_problem(broker_id id, const slow_follower_list& reports) {
  broker_ids leaders;
  for (const auto& r : reports) leaders.push_back(r.leader);
  return {
      "follower_slow",
      {fmt::format("Broker {} is a slow follower of {}", id.value(), name_brokers(leaders)), measured_delays(reports),
       fmt::format("{}, also on the path to {}. It rejoins the ISRs automatically when it keeps up again",
                   slow_broker_checks, name_brokers(leaders))},
      false,
      id};
}

node_problem slow_network_problem(const slow_follower_list& pair) {
  const auto names = name_brokers({pair.front().leader, pair.front().follower});
  return {
      "network_slow",
      {"Slow or cut network between " + names, "each reports the other as a slow follower: " + measured_delays(pair),
       "check the routes, firewalls and proxies between " + names + ". They rejoin the ISRs automatically"},
      false,
      pair.front().leader};
}

std::string describe_wait(const sick_brokers::awaited_replica& wait) {
  if (wait.partitions == 0) return fmt::format("one of its shards has been stalled for {} ms", wait.longest_wait_ms);
  const auto partitions = counted(static_cast<std::uint64_t>(wait.partitions), "partition");
  if (wait.leader == wait.replica)
    return fmt::format("up to {} ms for its own fsync in {} that it leads", wait.longest_wait_ms, partitions);
  return fmt::format("up to {} ms in {} led by broker {}", wait.longest_wait_ms, partitions, wait.leader.value());
}

void add_waiting_writes(const sick_brokers& sick, std::vector<node_problem>& out) {
  std::map<broker_id, std::vector<std::string>> waits;
  for (const auto& wait : sick.awaited) waits[wait.replica].push_back(describe_wait(wait));
  for (auto& [id, clauses] : waits) {
    out.push_back(
        {"writes_waiting",
         {fmt::format("Writes with acks=all are waiting for broker {}", id.value()), join_evidence(std::move(clauses)),
          std::string(slow_broker_checks) + ". If several brokers are reported, check the load: jackdaw top"},
         false,
         id});
  }
}

}  // namespace

std::string sick_brokers::condition_of(broker_id id) const {
  if (stale.contains(id)) return "has stale metadata";
  if (excluded.contains(id)) return "is excluded as slow";
  return unresponsive.contains(id) ? "is not responding" : "";
}

std::string sick_brokers::condition_of(broker_id follower, broker_id leader) const {
  if (auto own = condition_of(follower); !own.empty()) return own;
  return is_reported_slow(*this, follower, leader) ? "is a slow follower of " + name_brokers({leader}) : "";
}

std::set<broker_id> sick_brokers::suspects() const {
  auto out = unresponsive;
  out.insert(stale.begin(), stale.end());
  for (const auto& [id, leaders] : excluded) out.insert(id);
  for (const auto& report : slow) out.insert(report.follower);
  for (const auto& wait : awaited) out.insert(wait.replica);
  return out;
}

sick_brokers merge_views(const std::vector<sick_brokers>& views) {
  // A sick broker's metadata can be stale, so one view alone decides nothing among many.
  const auto is_common = [&views](const auto& has) {
    return 2 * static_cast<std::size_t>(std::ranges::count_if(views, has)) >= views.size();
  };
  sick_brokers out;
  for (const auto& view : views) {
    for (const auto& entry : view.excluded) {
      if (is_common([&](const sick_brokers& v) { return v.excluded.contains(entry.first); }))
        out.excluded.insert(entry);
    }
    for (const broker_id id : view.unresponsive) {
      if (is_common([id](const sick_brokers& v) { return v.unresponsive.contains(id); })) out.unresponsive.insert(id);
    }
    out.slow.insert(out.slow.end(), view.slow.begin(), view.slow.end());
    out.awaited.insert(out.awaited.end(), view.awaited.begin(), view.awaited.end());
  }
  // A sick leader blames its healthy followers.
  std::erase_if(out.slow, [&out](const auto& report) { return out.excluded.contains(report.leader); });
  return out;
}

std::vector<node_problem> sick_broker_problems(const sick_brokers& sick) {
  std::map<broker_id, slow_follower_list> by_follower;
  std::map<std::pair<broker_id, broker_id>, slow_follower_list> by_pair;
  for (const auto& r : sick.slow) {
    const bool is_mutual = sick.condition_of(r.leader).empty() && sick.condition_of(r.follower).empty() &&
                           is_reported_slow(sick, r.leader, r.follower);
    (is_mutual ? by_pair[std::minmax(r.leader, r.follower)] : by_follower[r.follower]).push_back(r);
  }
  std::vector<node_problem> out;
  for (const auto& [id, leaders] : sick.excluded)
    out.push_back(exclusion_problem(id, leaders, by_follower[id], sick.unresponsive.contains(id)));
  for (const broker_id id : sick.unresponsive) {
    if (!sick.excluded.contains(id) && !sick.stale.contains(id))
      out.push_back(unresponsive_problem(id, by_follower[id]));
  }
  for (const auto& [id, reports] : by_follower) {
    if (sick.condition_of(id).empty()) out.push_back(slow_follower_problem(id, reports));
  }
  for (const auto& [ids, pair] : by_pair) out.push_back(slow_network_problem(pair));
  add_waiting_writes(sick, out);
  return out;
}

}  // namespace jackdaw::admin
