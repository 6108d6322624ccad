// Explains the goals that the final state still violates.
#include <algorithm>
#include <array>
#include <tuple>

#include "jackdaw/base/counted.hpp"
#include "planning.hpp"

namespace jackdaw::placement {

namespace {

using cause = plan_obstacle::cause;

std::string explanation(cause why, const plan_goal& goal) {
  switch (why) {
    case cause::too_few_brokers: return "no other broker can accept a replica";
    case cause::no_space:
      return "no destination has enough disk space (limit " + std::to_string(goal.disk_limit_percent) + "%, target " +
             std::to_string(goal.disk_target_percent) + "%)";
    case cause::no_source: return "no in-sync replica is online to copy from";
    case cause::unknown_size: return "a replica's size or a destination's free space is unknown";
    case cause::pinned: return "the partitions are being reassigned or are excluded";
    case cause::indivisible: break;
  }
  return "no move or swap helps without violating a higher goal";
}

class obstacle_finder {
 public:
  explicit obstacle_finder(const cluster_model& model) : m_(model) {}

  std::vector<plan_obstacle> find(const replica_lists& after) {
    for (std::size_t p = 0; p < m_.partitions.size(); ++p) check_partition(p);
    for (std::size_t d = 0; d < m_.disks.size(); ++d) check_disk(d);
    for (std::size_t t = 0; m_.goal.is_even && t < m_.topics.size(); ++t) check_topic(t);
    check_traffic(after);
    std::vector<plan_obstacle> out;
    for (auto& [key, o] : found_) {
      if (!o.topic.empty()) {
        o.message += " (" + o.topic + "-" + std::to_string(o.partition.value_or(partition_id{}).value());
        if (o.partitions > 1)
          o.message += " and " + counted(static_cast<std::uint64_t>(o.partitions - 1), "other partition");
        o.message += ")";
      }
      o.message += ": " + explanation(o.why, m_.goal);
      out.push_back(std::move(o));
    }
    return out;
  }

 private:
  std::string name(std::size_t broker) const { return "broker " + std::to_string(m_.input_brokers[broker].id.value()); }

  plan_obstacle& add(plan_reason goal, cause why, std::size_t broker, const std::string& problem,
                     const std::string& directory = {}) {
    auto& o = found_
                  .try_emplace({goal, why, broker, directory},
                               plan_obstacle{.goal = goal, .why = why, .directory = directory, .message = problem})
                  .first->second;
    if (broker != nowhere) o.broker = m_.input_brokers[broker].id;
    return o;
  }

  void add_partition(plan_obstacle& o, std::size_t partition) const {
    if (o.partitions++ > 0) return;
    o.topic = m_.input_partitions[partition].topic;
    o.partition = m_.input_partitions[partition].id;
  }

  // Why a replica is not on one of the disks that would help.
  template <class Helps>
  cause cause_for(std::size_t position, const Helps& helps) const {
    const auto& p = m_.partitions[m_.replicas[position].partition];
    if (p.is_pinned) return cause::pinned;
    if (!p.has_source) return cause::no_source;
    cause out = cause::too_few_brokers;
    for (std::size_t d = 0; d < m_.disks.size(); ++d) {
      if (!helps(d) || !m_.accepts(position, d)) continue;
      if (m_.fits_target(position, d)) return p.is_movable ? cause::indivisible : cause::unknown_size;
      if (out != cause::no_space)
        out = m_.volume_of(d).is_known && p.is_size_known ? cause::no_space : cause::unknown_size;
    }
    return out;
  }

  void check_partition(std::size_t partition) {
    const auto& p = m_.partitions[partition];
    const auto existing = static_cast<std::size_t>(std::ranges::count_if(m_.of(partition), &model_replica::exists));
    const auto anywhere = [](std::size_t) { return true; };
    std::size_t crowded = nowhere, vacant = p.first;
    for (std::size_t position = p.first; position < p.first + p.positions; ++position) {
      const auto& r = m_.replicas[position];
      if (!r.exists()) vacant = position;
      const bool is_manual_move = !m_.is_healing() && r.broker != m_.original[position].broker;
      if ((m_.goal.is_even || is_manual_move) && m_.can_improve_racks(position)) crowded = position;
      if (!m_.must_leave(r)) continue;
      add_partition(
          add(plan_reason::replicas, cause_for(position, anywhere), r.broker,
              (m_.has_failed(partition, r.broker) ? "Failed replicas cannot leave " : "Replicas cannot leave ") +
                  name(r.broker)),
          partition);
    }
    if (existing != p.wanted)
      add_partition(
          add(plan_reason::replicas, cause_for(vacant, anywhere), nowhere, "The replication factor cannot be changed"),
          partition);
    if (crowded == nowhere) return;
    const cause why =
        cause_for(crowded, [&](std::size_t d) { return m_.rack_change(crowded, m_.disks[d].broker) < 0; });
    add_partition(add(plan_reason::racks, why, nowhere, "Replicas share a rack"), partition);
  }

  // The cause of the replica that comes closest to moving.
  cause cause_for_disk(const model_disk& disk) const {
    constexpr std::array closest_first{cause::indivisible, cause::no_space,  cause::unknown_size,
                                       cause::pinned,      cause::no_source, cause::too_few_brokers};
    if (disk.replicas.empty()) return cause::indivisible;
    const auto* best = &closest_first.back();
    for (const std::size_t r : disk.replicas) {
      const cause why = cause_for(r, [](std::size_t) { return true; });
      best = std::min(best, &*std::ranges::find(closest_first, why));
      if (*best == cause::indivisible) break;
    }
    return *best;
  }

  void check_disk(std::size_t index) {
    const auto& d = m_.disks[index];
    const auto& volume = m_.volumes[d.volume];
    const auto* input = m_.directories[d.directories.front()].input;
    const std::string path = input != nullptr ? input->path : "";
    const std::string subject =
        input != nullptr ? "Log directory " + path + " of " + name(d.broker) : "The disk of " + name(d.broker);
    if (volume.needs_relief && m_.brokers[d.broker].is_online) {
      const std::string percent = std::to_string(to_integer(volume.used * 100 / volume.capacity));
      add(plan_reason::disk_limit, cause_for_disk(d), d.broker, subject + " stays " + percent + "% full", path);
    }
    if (!m_.goal.is_even || !d.is_open || !m_.knows_sizes) return;
    if (d.weight == 0)
      add(plan_reason::bytes, cause::unknown_size, d.broker, subject + " is not balanced by size", path);
    if (d.excess() == 0) return;
    const bool is_above = d.fill() > 0;
    add(plan_reason::bytes, is_above ? cause_for_disk(d) : cause::indivisible, d.broker,
        subject + (is_above ? " stays above" : " stays below") + " the mean usage", path);
  }

  // Counts that differ because of racks are as even as they should be.
  void check_topic(std::size_t topic) {
    std::vector<bool> is_checked(m_.brokers.size());
    for (const std::size_t position : m_.topics[topic].replicas) {
      const auto& r = m_.replicas[position];
      if (!r.exists() || is_checked[r.broker] || m_.count(topic, r.broker) < 2) continue;
      is_checked[r.broker] = true;
      const cause why = cause_for(position, [&](std::size_t d) { return helps_counts(position, d); });
      bool has_destination = false;
      for (std::size_t d = 0; d < m_.disks.size() && !has_destination; ++d)
        has_destination = helps_counts(position, d) && m_.accepts(position, d);
      if (has_destination)
        add_partition(add(plan_reason::counts, why, r.broker, "Too many replicas of a topic stay on " + name(r.broker)),
                      r.partition);
    }
  }

  bool helps_counts(std::size_t position, std::size_t disk) const {
    const auto& d = m_.disks[disk];
    return d.is_open && m_.count_change(position, d.broker) < 0 && m_.rack_change(position, d.broker) <= 0;
  }

  void check_traffic(const replica_lists& after) {
    const amount mean = mean_traffic(m_);
    if (mean == 0) return;
    std::vector<amount> load(m_.brokers.size());
    for (std::size_t p = 0; p < after.size(); ++p)
      if (!after[p].empty())
        load[m_.broker_index.at(after[p].front())] += static_cast<amount>(m_.input_partitions[p].bytes_per_second);
    for (std::size_t b = 0; b < load.size(); ++b)
      if (load[b] > mean * (1 + 2 * traffic_tolerance))
        add(plan_reason::leadership, cause::indivisible, b, "Leader traffic stays above the mean on " + name(b));
  }

  const cluster_model& m_;
  std::map<std::tuple<plan_reason, cause, std::size_t, std::string>, plan_obstacle> found_;
};

}  // namespace

std::vector<plan_obstacle> find_obstacles(const cluster_model& model, const replica_lists& after) {
  return obstacle_finder(model).find(after);
}

}  // namespace jackdaw::placement
