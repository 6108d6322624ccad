// The goals above bytes: enough replicas, disk limits, racks and counts.
#include <algorithm>
#include <numeric>
#include <span>
#include <tuple>

#include "planning.hpp"

namespace jackdaw::placement {

namespace {

// The allowed disk that is best for the goals, in their order, or `nowhere`.
template <class Allowed>
std::size_t best_disk(const cluster_model& m, std::size_t position, const Allowed& is_allowed) {
  std::size_t best = nowhere;
  std::tuple<bool, std::int64_t, bool, std::int64_t, amount, amount, std::int64_t> least;
  const amount bytes = m.partitions[m.replicas[position].partition].copy_bytes;
  for (std::size_t d = 0; d < m.disks.size(); ++d) {
    const auto& disk = m.disks[d];
    if (!disk.is_open || !is_allowed(d) || !m.accepts(position, d)) continue;
    const decltype(least) rank{!m.volume_of(d).is_known,
                               m.rack_change(position, disk.broker),
                               !m.fits_target(position, d),
                               m.count_change(position, disk.broker),
                               disk.penalty(bytes) - disk.penalty(),
                               bytes > 0 ? disk.fill(bytes) : 0,
                               m.brokers[disk.broker].total};
    if (best != nowhere && least <= rank) continue;
    best = d;
    least = rank;
  }
  return best;
}

// The replica that is least worth keeping, but never the last one that a copy can be made from.
std::size_t surplus_replica(const cluster_model& m, std::size_t partition) {
  const auto sources = std::ranges::count_if(m.of(partition), &model_replica::is_source);
  const auto& p = m.partitions[partition];
  std::size_t worst = nowhere;
  std::tuple<bool, bool, bool, std::int64_t, bool, bool, std::int64_t, std::int64_t> most;
  for (std::size_t position = p.first; position < p.first + p.positions; ++position) {
    const auto& r = m.replicas[position];
    if (!r.exists() || (r.is_source && sources == 1)) continue;
    const auto& b = m.brokers[r.broker];
    const decltype(most) rank{
        m.must_leave(r), !r.is_source,        m.volume_of(r.disk).needs_relief, m.in_rack(partition, b.rack),
        !b.is_open,      position != p.first, m.count(p.topic, r.broker),       b.total};
    if (worst != nowhere && rank < most) continue;
    worst = position;
    most = rank;
  }
  return worst;
}

void restore_partition(cluster_model& m, std::size_t partition) {
  const auto& p = m.partitions[partition];
  auto existing = static_cast<std::size_t>(std::ranges::count_if(m.of(partition), &model_replica::exists));
  for (; existing > p.wanted; --existing) m.move(surplus_replica(m, partition), nowhere, plan_reason::replicas);
  for (std::size_t position = p.first; position < p.first + p.positions; ++position) {
    const auto& r = m.replicas[position];
    if (r.exists() ? !m.must_leave(r) : existing == p.wanted) continue;
    const std::size_t disk = best_disk(
        m, position, [&](std::size_t d) { return m.volume_of(d).is_known ? m.fits(position, d) : !m.is_healing(); });
    if (disk == nowhere) continue;
    if (!r.exists()) ++existing;
    m.move(position, disk, plan_reason::replicas);
  }
}

// The ways to relieve a disk, cheapest first. The last two apply only while the disk is above its limit.
enum class relief { same_broker, up_to_target, up_to_limit, ignoring_racks };

std::size_t relief_disk(const cluster_model& m, std::size_t position, relief way) {
  const auto& r = m.replicas[position];
  return best_disk(m, position, [&](std::size_t d) {
    const auto& disk = m.disks[d];
    if (disk.volume == m.disks[r.disk].volume || (way == relief::same_broker && disk.broker != r.broker)) return false;
    if (m.volume_of(d).is_full_of_other_files) return false;
    if (!(way < relief::up_to_limit ? m.fits_target(position, d) : m.fits(position, d))) return false;
    return way == relief::ignoring_racks || m.rack_change(position, disk.broker) <= 0;
  });
}

// The sum of the fewest last values that reach `needed`, or of all values if they do not. The first prefix sum is 0.
amount sum_from_end(std::span<const amount> prefix_sums, amount needed) {
  const amount total = prefix_sums.back();
  if (total < needed) return total;
  return total - *std::prev(std::ranges::partition_point(prefix_sums, [&](amount s) { return total - s >= needed; }));
}

void relieve_volume(cluster_model& m, const model_volume& volume, relief way) {
  const amount goal = way < relief::up_to_limit ? volume.target : volume.limit;
  if (volume.used <= goal) return;
  std::vector<std::pair<amount, std::size_t>> candidates;
  for (const std::size_t d : volume.disks) {
    for (const std::size_t r : m.disks[d].replicas)
      if (m.is_movable(r) && !m.replicas[r].is_estimated && m.replicas[r].bytes > 0)
        candidates.emplace_back(m.replicas[r].bytes, r);
  }
  std::ranges::sort(candidates);
  std::vector<amount> prefix_sums(1);
  for (const auto& c : candidates) prefix_sums.push_back(prefix_sums.back() + c.first);
  // The needed space only shrinks, so a replica that is large enough to free it stays so. Both lists therefore change
  // only at their ends, and the prefix sums remain valid.
  decltype(candidates) sufficient;  // the smallest is last
  while (volume.used > goal && !(candidates.empty() && sufficient.empty())) {
    const amount needed = volume.used - goal;
    for (; !candidates.empty() && candidates.back().first >= needed; candidates.pop_back())
      sufficient.push_back(candidates.back());
    // The smallest sufficient replica moves, unless smaller ones can free the space with much less copying.
    const amount smaller = sum_from_end(std::span(prefix_sums).first(candidates.size() + 1), needed);
    const bool takes_smaller =
        sufficient.empty() || (smaller >= needed && sufficient.back().first > std::min(smaller, needed * 1.25));
    auto& from = takes_smaller ? candidates : sufficient;
    const std::size_t position = from.back().second;
    from.pop_back();
    const std::size_t disk = relief_disk(m, position, way);
    if (disk != nowhere) m.move(position, disk, plan_reason::disk_limit);
  }
}

std::int64_t lowest_count(const cluster_model& m, const std::vector<std::int64_t>& counts) {
  auto out = std::numeric_limits<std::int64_t>::max() - 2;
  for (std::size_t b = 0; b < counts.size(); ++b)
    if (m.brokers[b].is_open) out = std::min(out, counts[b]);
  return out;
}

// Moves the smallest replicas from the brokers with the highest count to brokers with at least two fewer. A disk that
// `has_room` rejects for one replica is assumed to have no room for larger ones.
template <class Count, class Room, class Allowed>
void even_counts(cluster_model& m, const std::vector<std::size_t>& positions, const Count& count, const Room& has_room,
                 const Allowed& is_allowed) {
  std::vector<std::int64_t> counts;
  for (std::size_t b = 0; b < m.brokers.size(); ++b) counts.push_back(count(b));
  std::int64_t least = lowest_count(m, counts);
  std::vector<std::vector<std::pair<amount, std::size_t>>> queues(counts.size());
  for (const std::size_t position : positions) {
    const auto& r = m.replicas[position];
    if (r.exists() && counts[r.broker] >= least + 2 && m.is_movable(position))
      queues[r.broker].emplace_back(-m.partitions[r.partition].copy_bytes, position);
  }
  for (auto& queue : queues) std::ranges::make_heap(queue);
  for (;;) {
    std::size_t from = nowhere;
    for (std::size_t b = 0; b < counts.size(); ++b) {
      if (queues[b].empty() || counts[b] < least + 2) continue;
      if (from == nowhere || std::tie(counts[b], queues[b].front()) > std::tie(counts[from], queues[from].front()))
        from = b;
    }
    if (from == nowhere) return;
    const std::size_t position = queues[from].front().second;
    std::ranges::pop_heap(queues[from]);
    queues[from].pop_back();
    bool found_room = false;
    const std::size_t disk = best_disk(m, position, [&](std::size_t d) {
      const std::size_t to = m.disks[d].broker;

      if (counts[to] + 2 > counts[from] || !has_room(position, d) || !m.fits_target(position, d)) return false;
      found_room = true;
      return m.rack_change(position, to) <= 0 && is_allowed(position, d);
    });
    if (!found_room) queues[from].clear();
    if (disk == nowhere) continue;
    m.move(position, disk, plan_reason::counts);
    --counts[from];
    ++counts[m.disks[disk].broker];
    least = lowest_count(m, counts);
  }
}

}  // namespace

void restore_replicas(cluster_model& m) {
  std::vector<std::pair<amount, std::size_t>> largest_first;
  for (std::size_t i = 0; i < m.partitions.size(); ++i) {
    const auto& p = m.partitions[i];
    if (p.is_pinned || (m.is_healing() && !p.is_size_known)) continue;
    const auto exists = [](const auto& r) { return r.exists(); };
    const auto must_go = [&](const auto& r) { return m.must_leave(r); };
    const bool loses_replica = std::ranges::any_of(m.of(i), must_go);
    // An offline partition can safely gain replicas. They start to copy when it has a leader again.
    const bool only_grows = !loses_replica && std::ranges::count_if(m.of(i), exists) < m.goal.replicas.value_or(0);
    if (!p.has_source && !only_grows) continue;
    if (m.goal.replicas || loses_replica) largest_first.emplace_back(-p.copy_bytes, i);
  }
  std::ranges::sort(largest_first);
  for (const auto& entry : largest_first) restore_partition(m, entry.second);
}

void relieve_disks(cluster_model& m) {
  for (const relief way : {relief::same_broker, relief::up_to_target, relief::up_to_limit, relief::ignoring_racks}) {
    for (const auto& volume : m.volumes)
      if (volume.needs_relief) relieve_volume(m, volume, way);
  }
}

void spread_racks(cluster_model& m) {
  // In reverse, followers move before the preferred leader.
  for (std::size_t position = m.replicas.size(); position-- > 0;) {
    if (!m.can_improve_racks(position) || !m.is_movable(position)) continue;
    const std::size_t disk = best_disk(m, position, [&](std::size_t d) {
      return m.rack_change(position, m.disks[d].broker) < 0 && m.fits_target(position, d);
    });
    if (disk != nowhere) m.move(position, disk, plan_reason::racks);
  }
}

void even_topic_counts(cluster_model& m) {
  const auto always = [](std::size_t, std::size_t) { return true; };
  for (std::size_t t = 0; t < m.topics.size(); ++t) {
    const auto is_repeated = [&](std::size_t r) {
      return m.replicas[r].exists() && m.count(t, m.replicas[r].broker) > 1;
    };
    if (std::ranges::none_of(m.topics[t].replicas, is_repeated)) continue;
    even_counts(
        m, m.topics[t].replicas, [&](std::size_t b) { return m.count(t, b); }, always, always);
  }
}

void even_total_counts(cluster_model& m) {
  const auto can_leave = [&](const model_replica& r) {
    return m.disks[r.disk].excess(-r.bytes) <= m.disks[r.disk].excess();
  };
  std::vector<std::size_t> positions;
  for (std::size_t position = 0; position < m.replicas.size(); ++position) {
    const auto& r = m.replicas[position];
    if (r.exists() && !m.partitions[r.partition].is_internal && can_leave(r)) positions.push_back(position);
  }
  const auto has_room = [&](std::size_t position, std::size_t d) {
    return m.disks[d].excess(m.bytes_on(position, d)) <= m.disks[d].excess();
  };
  const auto is_allowed = [&](std::size_t position, std::size_t d) {
    return can_leave(m.replicas[position]) && m.count_change(position, m.disks[d].broker) <= 0;
  };
  const auto total = [&](std::size_t b) { return m.brokers[b].total; };
  even_counts(m, positions, total, has_room, is_allowed);
}

}  // namespace jackdaw::placement
