#include "jackdaw/placement/cluster_plan.hpp"

#include <algorithm>
#include <array>

#include "planning.hpp"

namespace jackdaw::placement {

namespace {

// Rounds normally stop after a few. The bound only guards against samples that make the goals contradict each other.
constexpr int planning_rounds_max = 64;

std::optional<error> check_request(const cluster_model& m) {
  if (m.is_healing()) return std::nullopt;
  const auto serves = [](const plan_broker& b) { return b.is == plan_broker::state::serves; };
  const auto serving = static_cast<std::size_t>(std::ranges::count_if(m.input_brokers, serves));
  for (std::size_t p = 0; p < m.partitions.size(); ++p) {
    if (m.partitions[p].is_pinned) continue;
    std::size_t possible = serving;
    for (const auto& r : m.of(p)) {
      if (!r.exists()) continue;
      const auto& b = m.input_brokers[r.broker];
      if (m.goal.is_even && b.is == plan_broker::state::down && !m.brokers[r.broker].must_empty)
        return broker_is_down(b.id);
      if (!serves(b) && b.is != plan_broker::state::leaving) ++possible;
    }
    if (possible < m.partitions[p].wanted)
      return too_few_brokers(m.input_partitions[p], m.partitions[p].wanted, possible);
  }
  return std::nullopt;
}

// Each round starts as a new plan would, so after a round without steps a second plan is empty.
void pursue_goals(cluster_model& m) {
  for (int round = 0; round < planning_rounds_max; ++round) {
    const std::size_t at_start = m.steps.size();
    m.set_targets();
    restore_replicas(m);
    const std::size_t required = m.steps.size();
    if (required > at_start) m.set_targets();
    relieve_disks(m);
    if (m.goal.is_even) {
      spread_racks(m);
      even_topic_counts(m);
      balance_bytes(m);
      even_total_counts(m);
    }
    search_cheaper_steps(m, required);
    if (m.steps.size() == at_start) return;
  }
  m.set_targets();
}

// Fills the "after" fields.
void measure_disks(const cluster_model& m, std::size_t broker, broker_usage& out) {
  amount bytes = 0, capacity = 0, used = 0;
  for (const std::size_t d : m.brokers[broker].disks) {
    bytes += m.disks[d].bytes;
    capacity += m.volume_of(d).capacity;
    if (m.volume_of(d).is_known) used += m.volume_of(d).used;
  }
  out.bytes_after = to_integer(bytes);
  if (capacity > 0) out.capacity_bytes = to_integer(capacity);
  if (capacity > 0) out.used_after = to_integer(used);
  for (const std::size_t index : m.brokers[broker].directories) {
    const auto& d = m.directories[index];
    if (d.input == nullptr) continue;
    auto& usage =
        out.directories.emplace_back(directory_usage{.path = d.input->path, .bytes_after = to_integer(d.bytes)});
    if (!m.volume_of(d.disk).is_known) continue;
    usage.capacity_bytes = to_integer(m.volume_of(d.disk).capacity);
    usage.used_after = to_integer(m.volume_of(d.disk).used);
  }
}

std::vector<broker_usage> measure_brokers(const cluster_model& m, const replica_lists& lists) {
  std::vector<broker_usage> out;
  for (const auto& b : m.input_brokers) {
    out.push_back({.id = b.id, .replicas_after = b.other_replicas, .leaders_after = b.other_leaderships});
    measure_disks(m, out.size() - 1, out.back());
  }
  for (std::size_t p = 0; p < lists.size(); ++p) {
    for (const broker_id id : lists[p]) ++out[m.broker_index.at(id)].replicas_after;
    if (lists[p].empty()) continue;
    auto& leader = out[m.broker_index.at(lists[p].front())];
    ++leader.leaders_after;
    const amount traffic = std::max(static_cast<amount>(m.input_partitions[p].bytes_per_second), 0.0);
    leader.bytes_per_second_after = to_integer(static_cast<amount>(leader.bytes_per_second_after) + traffic);
  }
  return out;
}

std::vector<broker_usage> compare_usage(const std::vector<broker_usage>& before, std::vector<broker_usage> after) {
  for (std::size_t b = 0; b < after.size(); ++b) {
    after[b].replicas_before = before[b].replicas_after;
    after[b].leaders_before = before[b].leaders_after;
    after[b].bytes_before = before[b].bytes_after;
    after[b].bytes_per_second_before = before[b].bytes_per_second_after;
    after[b].used_before = before[b].used_after;
    for (std::size_t d = 0; d < after[b].directories.size(); ++d) {
      after[b].directories[d].bytes_before = before[b].directories[d].bytes_after;
      after[b].directories[d].used_before = before[b].directories[d].used_after;
    }
  }
  return after;
}

replica_lists current_lists(const std::vector<plan_partition>& partitions) {
  replica_lists out;
  for (const auto& p : partitions) {
    out.push_back(p.replicas);
    for (const broker_id id : p.removing) std::erase(out.back(), id);
  }
  return out;
}

bool has_only_counts(const cluster_model& m) {
  const auto is_restricted = [](const auto& d) { return d.input && (d.input->is_offline || d.input->is_cordoned); };
  return !m.knows_sizes && !m.knows_disks && !m.goal.relieves_disks && !m.goal.rebuilds && mean_traffic(m) == 0 &&
         std::ranges::none_of(m.partitions, &model_partition::is_pinned) &&
         std::ranges::all_of(m.input_partitions, [](const auto& p) { return p.failed.empty(); }) &&
         std::ranges::none_of(m.directories, is_restricted);
}

result<cluster_plan> plan_by_count(const cluster_model& m) {
  auto moves = plan_moves(m.input_brokers, m.input_partitions, m.goal);
  if (!moves) return moves.error();
  auto lists = current_lists(m.input_partitions);
  const auto before = measure_brokers(m, lists);
  std::map<std::pair<std::string, partition_id>, std::size_t> index;
  for (std::size_t p = 0; p < lists.size(); ++p) index[{m.input_partitions[p].topic, m.input_partitions[p].id}] = p;
  cluster_plan out;
  if (!moves->empty()) out.stages.emplace_back();
  for (auto& move : *moves) {
    lists[index.at({move.topic, move.id})] = move.to;
    const auto must_empty = [&](broker_id id) { return m.brokers[m.broker_index.at(id)].must_empty; };
    const bool is_required = move.from.size() != move.to.size() || std::ranges::any_of(move.from, must_empty);
    const bool copies = !move.added().empty();
    const auto optional_reason = copies ? plan_reason::counts : plan_reason::leadership;
    out.stages.back().push_back({std::move(move), is_required ? plan_reason::replicas : optional_reason, 0, !copies});
  }
  out.brokers = compare_usage(before, measure_brokers(m, lists));
  return out;
}

}  // namespace

std::string_view name_of(plan_reason reason) {
  constexpr std::array names{"replicas", "disk_limit", "racks", "counts", "bytes", "leadership"};
  return names.at(static_cast<std::size_t>(reason));
}

std::string_view name_of(plan_obstacle::cause why) {
  constexpr std::array names{"too_few_brokers", "no_space", "no_source", "unknown_size", "pinned", "indivisible"};
  return names.at(static_cast<std::size_t>(why));
}

result<cluster_plan> plan_cluster(const std::vector<plan_broker>& brokers,
                                  const std::vector<plan_partition>& partitions, const plan_goal& goal) {
  for (const bool merges : {true, false}) {
    cluster_model model(brokers, partitions, goal, merges);
    if (has_only_counts(model)) return plan_by_count(model);
    if (const auto problem = check_request(model)) return *problem;
    const auto before = measure_brokers(model, current_lists(partitions));
    pursue_goals(model);
    const auto after = choose_leaders(model);
    auto stages = stage_moves(model, after, merges);
    if (!stages) continue;
    return cluster_plan{std::move(*stages), compare_usage(before, measure_brokers(model, after)),
                        find_obstacles(model, after)};
  }
  // Only sizes beyond the precision of `amount` get here.
  return fail(errc::invalid_argument, "the reported replica sizes and disk capacities are implausible");
}

}  // namespace jackdaw::placement
