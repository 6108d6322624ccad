#include "jackdaw/admin/decommission_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "jackdaw/admin/partition_health.hpp"
#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {
namespace {

class decommission_planner {
 public:
  decommission_planner(const observed_cluster& cluster, const decommission_goal& goal)
      : cluster_(cluster), goal_(goal) {}

  decommission_step next() const {
    for (const auto& problem : {quorum_problem(), offline_problem(), defaults_problem()}) {
      if (problem) return {kind::reject, {}, {}, *problem};
    }
    const auto plan = plan_decommission(cluster_, goal_);
    if (!plan) return {kind::reject, {}, {}, plan.error().detail + unavailable_brokers()};
    auto moves = plan->all_moves();
    const auto uncordoned = leaving([](const node& n) { return n.is_live && !n.is_cordoned; });
    if (!uncordoned.empty()) return {kind::cordon, uncordoned, std::move(moves)};
    const auto in_flight = static_cast<std::size_t>(
        std::ranges::count_if(cluster_.partitions, [this](const auto& p) { return goal_.is_being_vacated(p); }));
    if (!moves.empty() && in_flight <= concurrent_decommission_moves / 2) {
      // Only the first stage is known to fit next to the moves in progress.
      const auto count = std::min(plan->stages.front().size(), concurrent_decommission_moves - in_flight);
      return {kind::reassign, {}, std::move(moves), {}, count};
    }
    if (auto wait = replicas_to_await()) {
      wait->moves = std::move(moves);
      return std::move(*wait);
    }
    return goal_.drain_only ? decommission_step{} : removal_step();
  }

 private:
  using kind = decommission_step::kind;
  using node = observed_node;
  using node_filter = std::function<bool(const node&)>;

  broker_ids select(bool is_leaving, const node_filter& matches) const {
    broker_ids out;
    for (const auto& [id, n] : cluster_.nodes) {
      if (contains(goal_.nodes, id) == is_leaving && matches(n)) out.push_back(id);
    }
    return out;
  }
  broker_ids leaving(const node_filter& matches) const { return select(true, matches); }
  broker_ids remaining(const node_filter& matches) const { return select(false, matches); }

  // A fenced broker does not count: its last contact can be recent although it has just stopped.
  broker_ids unreachable_voters() const {
    return remaining(
        [](const node& n) { return n.is_voter && (!n.follows_quorum || (n.is_registered && !n.is_live)); });
  }

  // Whether the remaining voters are a majority while `stopped` leaving nodes are still in the voter set.
  bool has_majority(std::size_t stopped) const {
    const auto voters = remaining(&node::is_voter).size();
    return 2 * (voters - unreachable_voters().size()) > voters + stopped;
  }

  std::optional<std::string> quorum_problem() const {
    const auto voters = leaving(&node::is_voter);
    if (voters.empty()) return std::nullopt;
    if (remaining(&node::is_voter).empty()) return "no voter would remain; add one first: jackdaw quorum add-voter";
    const auto rejoining = leaving([](const node& n) { return n.is_voter && n.is_running() && n.may_auto_join; });
    if (has_majority(goal_.drain_only ? voters.size() : rejoining.size())) return std::nullopt;
    const std::string problem = "the quorum would lose its majority; ";
    if (const auto down = unreachable_voters(); !down.empty())
      return problem + "first start or decommission " + format_nodes("voter", down);
    if (goal_.drain_only) return problem + "omit --drain-only, which never removes voters";
    return fmt::format(
        "{}make sure that controller.quorum.auto.join.enable is false on {}, and run jackdaw quorum remove-voter first",
        problem, format_nodes("node", rejoining));
  }

  std::optional<std::string> offline_problem() const {
    if (cluster_.may_omit_topics && !leaving(&node::is_registered).empty())
      return "DESCRIBE permission on all topics (--topic '*', and no ACL that denies it) is required to find "
             "every replica";
    std::map<std::string, std::vector<partition_id>> offline;
    for (const auto& p : cluster_.partitions) {
      if (p.leader.value() < 0 && goal_.includes_any(p.replicas)) offline[p.topic].push_back(p.id);
    }
    if (offline.empty()) return std::nullopt;
    return "offline partitions cannot be copied, and their only complete replica could be lost: " +
           format_partitions(offline) + "; start their brokers or delete the topics; see: jackdaw cluster explain";
  }

  std::optional<std::string> defaults_problem() const {
    if (leaving(&node::is_registered).empty()) return std::nullopt;
    const auto live = remaining(&node::is_live);
    if (live.empty()) return "no live broker would remain";
    // Topic creation also uses brokers that are down.
    const auto usable = remaining([](const node& n) { return n.is_registered && !n.is_cordoned; }).size();
    for (const broker_id id : live) {
      const auto& n = cluster_.nodes.at(id);
      for (const auto& [key, value] : {std::pair{"default.replication.factor", n.default_replication_factor},
                                       std::pair{"min.insync.replicas", n.min_insync_replicas}}) {
        if (value <= usable) continue;
        return fmt::format("{} is {}, but only {} would remain for new topics; add a broker or lower the setting{}",
                           key, value, counted(usable, "broker"), unavailable_brokers());
      }
    }
    return std::nullopt;
  }

  std::string unavailable_brokers() const {
    const auto ids = remaining([](const node& n) { return n.is_registered && (!n.is_live || n.is_cordoned); });
    return ids.empty() ? "" : " (down or cordoned: " + format_nodes("broker", ids) + ")";
  }

  std::optional<decommission_step> replicas_to_await() const {
    std::set<broker_id> destinations;
    bool is_moving = false;
    for (const auto& p : cluster_.partitions) {
      if (!goal_.includes_any(p.replicas)) continue;
      is_moving = true;
      destinations.insert(p.adding.begin(), p.adding.end());
    }
    decommission_step wait{kind::await_replicas};
    if (is_moving) {
      std::ranges::copy_if(destinations, std::back_inserter(wait.nodes),
                           [&](broker_id id) { return !cluster_.nodes.at(id).is_live; });
      if (!wait.nodes.empty()) {
        wait.reason = "a destination is down; start " + format_nodes("broker", wait.nodes) +
                      ", or run jackdaw reassign cancel to have another one chosen";
      }
      return wait;
    }
    // Metadata can be stale and omits unauthorized topics, so the brokers must confirm that they are empty.
    wait.nodes = leaving([](const node& n) { return n.stored_replicas != 0; });
    if (wait.nodes.empty()) return std::nullopt;
    wait.reason = "replicas remain on " + format_nodes("broker", wait.nodes) +
                  "; check that you have DESCRIBE permission on all topics";
    return wait;
  }

  decommission_step removal_step() const {
    auto removable = leaving([](const node& n) { return n.is_voter && !n.is_running(); });
    if (removable.empty() && !has_majority(leaving(&node::is_voter).size()))
      removable = leaving([](const node& n) { return n.is_voter && !n.may_auto_join; });
    if (!removable.empty()) return {kind::remove_voter, {removable.front()}};
    const auto stopped = leaving([](const node& n) { return n.is_registered && !n.is_running(); });
    if (!stopped.empty()) return {kind::unregister, stopped};
    const auto running = leaving(&node::is_running);
    return {running.empty() ? kind::done : kind::await_shutdown, running};
  }

  const observed_cluster& cluster_;
  const decommission_goal& goal_;
};

plan_broker::state decommission_state_of(const observed_node& n, bool is_leaving) {
  if (is_leaving) return plan_broker::state::leaving;
  if (!n.is_live) return plan_broker::state::down;
  return n.is_cordoned ? plan_broker::state::cordoned : plan_broker::state::serves;
}

broker_ids replicas_except(broker_ids replicas, const broker_ids& excluded) {
  std::erase_if(replicas, [&](broker_id id) { return contains(excluded, id); });
  return replicas;
}

}  // namespace

broker_ids observed_partition::target() const { return replicas_except(replicas, removing); }
broker_ids observed_partition::original() const { return replicas_except(replicas, adding); }

bool decommission_goal::includes_any(const broker_ids& ids) const {
  return std::ranges::any_of(ids, [this](broker_id id) { return contains(nodes, id); });
}

// Plans from the targets of reassignments in progress. A reassignment that ends on a leaving broker is redirected; the
// others only count as load.
result<reassignment_plan> plan_decommission(const observed_cluster& cluster, const decommission_goal& goal) {
  std::map<broker_id, plan_broker> by_id;
  for (const auto& [id, n] : cluster.nodes)
    by_id[id] = {id, n.rack, decommission_state_of(n, contains(goal.nodes, id))};
  std::vector<plan_partition> affected;
  for (const auto& p : cluster.partitions) {
    auto target = p.target();
    if (goal.includes_any(target)) {
      affected.push_back({p.topic, p.id, std::move(target), p.in_sync});
    } else if (!target.empty()) {
      for (const broker_id id : target) ++by_id.at(id).other_replicas;
      ++by_id.at(target.front()).other_leaderships;
    }
  }
  std::vector<plan_broker> brokers;
  brokers.reserve(by_id.size());
  for (auto& [id, b] : by_id) brokers.push_back(std::move(b));
  return plan_with_disks(std::move(brokers), std::move(affected), {.disk_limit_percent = goal.disk_limit_percent},
                         cluster.disks);
}

decommission_step next_decommission_step(const observed_cluster& cluster, const decommission_goal& goal) {
  return decommission_planner(cluster, goal).next();
}

std::string format_nodes(std::string_view noun, const broker_ids& ids) {
  return fmt::format("{}{} {}", noun, ids.size() == 1 ? "" : "s", fmt::join(numbers(ids), ", "));
}

}  // namespace jackdaw::admin
