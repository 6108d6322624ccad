#include "recovery_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

namespace jackdaw::cli {
namespace {

// Orders logs as an election does. A longer log of an earlier term ends in entries that were never committed.
template <class Log>
std::pair<std::int64_t, std::int64_t> log_recency(const Log& log) {
  return {log.last_term, log.last_index};
}

bool is_unrelated_log(const node_log& node, const node_log& source) {
  return !node.original_log_id.is_zero() && node.original_log_id != source.original_log_id;
}

bool has_diverged(const node_log& node, const node_log& source) {
  if (node.log_id == source.log_id || node.log_id.is_zero()) return false;
  return std::ranges::none_of(source.forks, [&](const auto& fork) {
    return fork.log_id == node.log_id && log_recency(node) <= log_recency(fork);
  });
}

// The reachable voters that still have the log for which they voted.
std::size_t count_intact_voters(const node_logs& nodes, const node_log& source) {
  return static_cast<std::size_t>(std::ranges::count_if(source.voters, [&](const auto& voter) {
    const auto found = nodes.find(voter.node_id);
    if (found == nodes.end()) return false;
    const node_log& node = found->second;
    return node.is_voter && node.has_metadata && !node.is_partial && node.log_id == source.log_id &&
           (voter.directory_id.is_zero() || voter.directory_id == node.directory_id);
  }));
}

std::string find_recovery_obstacle(const node_logs& nodes, const node_log& source) {
  for (const auto& [id, node] : nodes) {
    if (node.has_metadata && is_unrelated_log(node, source))
      return fmt::format(
          "nodes {} and {} have unrelated metadata logs with the same cluster ID; see Quorum loss in "
          "docs/operations/disaster-recovery.md",
          source.node_id.value(), id.value());
  }
  for (const auto& [id, node] : nodes) {
    if (node.has_metadata && node.leader_id != broker_id{})
      return fmt::format("the quorum has a leader (node {}); see: jackdaw quorum describe", node.leader_id.value());
  }
  if (count_intact_voters(nodes, source) > source.voters.size() / 2)
    return "a majority of the voters is running with intact logs and can elect a leader; check their server logs and "
           "the network between them";
  return {};
}

std::vector<broker_id> find_unreachable_nodes(const node_logs& nodes, const node_log& source) {
  std::set<broker_id> missing;
  for (const auto* known : {&source.voters, &source.brokers}) {
    for (const auto& node : *known) {
      if (!nodes.contains(node.node_id)) missing.insert(node.node_id);
    }
  }
  return {missing.begin(), missing.end()};
}

// The node's last entry that is known to be in the source's log. A later one may be the commit of a transaction that
// the next leader truncated and aborted.
std::int64_t last_shared_index(const node_log& node, const node_log& source) {
  if (node.last_term == source.last_term) return node.last_index;
  for (std::size_t i = 1; i < source.terms.size(); ++i) {
    if (source.terms[i - 1].term == node.last_term) return std::min(node.last_index, source.terms[i].first_index - 1);
  }
  return node.commit_index;
}

void choose_offsets_source(const node_logs& nodes, const node_log& source, recovery_plan& plan) {
  for (const auto& [id, node] : nodes) {
    if (!source.is_partial && id != source.node_id) continue;
    if (!node.has_metadata || node.is_partial || has_diverged(node, source)) continue;
    const auto index = last_shared_index(node, source);
    if (plan.offsets_source != broker_id{} && index <= plan.offsets_index) continue;
    plan.offsets_source = id;
    plan.offsets_index = index;
  }
}

}  // namespace

recovery_plan plan_recovery(const node_logs& nodes) {
  recovery_plan plan;
  const node_log* source = nullptr;
  // With equal logs, a full copy has the offsets, and a controller saves a leadership transfer.
  const auto rank = [](const node_log& node) {
    return std::tuple(log_recency(node), !node.is_partial, node.is_controller);
  };
  for (const auto& [id, node] : nodes) {
    if (node.has_metadata && (source == nullptr || rank(node) > rank(*source))) source = &node;
  }
  if (source == nullptr) {
    plan.obstacle = "no reachable node has cluster metadata; list the brokers with --bootstrap-server";
    return plan;
  }
  plan.source = source->node_id;
  for (const auto& [id, node] : nodes) {
    if (!node.has_metadata && is_unrelated_log(node, *source)) plan.unused_logs.push_back(id);
    if (node.has_metadata && has_diverged(node, *source)) {
      plan.diverged.push_back(id);
    } else if (node.is_controller) {
      (node.is_partial && id != plan.source ? plan.partial_controllers : plan.voters).push_back(id);
    }
  }
  plan.unreachable = find_unreachable_nodes(nodes, *source);
  choose_offsets_source(nodes, *source, plan);
  // Half of the voters include a member of every majority.
  plan.may_lose_metadata =
      2 * count_intact_voters(nodes, *source) < source->voters.size() || !plan.diverged.empty() || source->is_partial;
  plan.obstacle = find_recovery_obstacle(nodes, *source);
  if (plan.obstacle.empty() && plan.voters.empty()) {
    plan.obstacle = plan.partial_controllers.empty()
                        ? "no controller is reachable; start one, or list it with --bootstrap-controller"
                        : "every reachable controller has a partial copy of the metadata log and cannot be a voter; "
                          "start a controller with an empty disk";
  }
  return plan;
}

}  // namespace jackdaw::cli
