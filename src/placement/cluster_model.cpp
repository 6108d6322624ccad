#include "cluster_model.hpp"

#include <algorithm>
#include <cmath>

namespace jackdaw::placement {

std::int64_t to_integer(amount bytes) { return static_cast<std::int64_t>(std::clamp(bytes, 0.0, 0x1p62)); }

amount model_disk::excess(amount change) const {
  return weight > 0 ? std::max({bytes + change - high, low - bytes - change, 0.0}) : 0;
}

void cluster_model::set_targets() {
  for (auto& v : volumes) v.needs_relief = (goal.is_even || goal.relieves_disks) && v.is_known && v.used > v.limit;
  set_ranges();
}

void cluster_model::set_ranges() {
  std::vector<model_disk*> pool;
  amount own = 0, foreign = 0, weights = 0;
  bool has_own_volumes = true;
  const auto is_unsized = [&](std::size_t r) { return !partitions[replicas[r].partition].is_size_known; };
  for (auto& d : disks) {
    d.weight = 0;
    const auto& volume = volumes[d.volume];
    if (!d.is_open || (knows_disks && !volume.is_known) || std::ranges::any_of(d.replicas, is_unsized)) continue;
    pool.push_back(&d);
    d.weight = knows_disks ? volume.capacity : 1;
    weights += d.weight;
    own += d.bytes;
    foreign += volume.used - d.bytes;
    has_own_volumes &= volume.is_known && volume.disks.size() == 1;
  }
  // If volumes are shared or mostly hold other files, their usage says little about the replicas.
  const bool counts_foreign = has_own_volumes && foreign <= own;
  const amount total = counts_foreign ? own + foreign : own;
  for (auto* d : pool) {
    const amount share = total * (d->weight / weights);
    const amount points = knows_disks ? d->weight * goal.tolerance_percent / 200 : share;
    const amount tolerance = std::max({std::min(points, share / 5), static_cast<amount>(goal.tolerance_bytes), 0.0});
    const amount middle = counts_foreign ? share - (volumes[d->volume].used - d->bytes) : share;
    d->low = std::floor(middle - tolerance);
    d->high = std::ceil(middle + tolerance);
  }
}

bool cluster_model::hosts(std::size_t partition, std::size_t broker) const {
  return std::ranges::any_of(of(partition), [&](const auto& r) { return r.broker == broker; });
}

bool cluster_model::has_failed(std::size_t partition, std::size_t broker) const {
  const auto& failed = input_partitions[partition].failed;
  return std::ranges::find(failed, input_brokers[broker].id) != failed.end();
}

std::int64_t cluster_model::in_rack(std::size_t partition, std::size_t rack) const {
  return std::ranges::count_if(of(partition),
                               [&](const auto& r) { return r.exists() && brokers[r.broker].rack == rack; });
}

std::int64_t cluster_model::count(std::size_t topic, std::size_t broker) const {
  const auto& t = topics[topic];
  if (!t.counts.empty()) return t.counts[broker];
  return std::ranges::count_if(t.replicas, [&](std::size_t r) { return replicas[r].broker == broker; });
}

bool cluster_model::can_improve_racks(std::size_t position) const {
  const auto& r = replicas[position];
  if (!r.exists()) return false;
  const std::int64_t here = in_rack(r.partition, brokers[r.broker].rack);
  const auto is_better = [&](std::size_t rack) { return in_rack(r.partition, rack) + 1 < here; };
  if (here < 2 || std::ranges::none_of(open_racks, is_better)) return false;
  for (std::size_t b = 0; b < brokers.size(); ++b)
    if (brokers[b].is_open && !hosts(r.partition, b) && is_better(brokers[b].rack)) return true;
  return false;
}

std::int64_t cluster_model::rack_change(std::size_t position, std::size_t broker) const {
  const auto& r = replicas[position];
  const std::size_t entered = brokers[broker].rack;
  if (!r.exists()) return in_rack(r.partition, entered);
  const std::size_t left = brokers[r.broker].rack;
  return left == entered ? 0 : in_rack(r.partition, entered) - in_rack(r.partition, left) + 1;
}

std::int64_t cluster_model::count_change(std::size_t position, std::size_t broker) const {
  const auto& r = replicas[position];
  const std::size_t topic = partitions[r.partition].topic;
  if (!r.exists()) return count(topic, broker);
  return r.broker == broker ? 0 : count(topic, broker) - count(topic, r.broker) + 1;
}

bool cluster_model::is_movable(std::size_t position) const {
  const auto& r = replicas[position];
  return r.exists() && partitions[r.partition].is_movable && brokers[r.broker].is_online &&
         input_brokers[r.broker].is != plan_broker::state::resting && disks[r.disk].is_online;
}

bool cluster_model::accepts(std::size_t position, std::size_t disk) const {
  const auto& r = replicas[position];
  if (!disks[disk].is_open || disk == r.disk) return false;
  // A reassignment that lists the broker again would keep its failed replica.
  if (has_failed(r.partition, disks[disk].broker)) return false;
  if (disks[disk].broker != r.broker) return !hosts(r.partition, disks[disk].broker);
  return !r.is_estimated && directories[r.directory].input != nullptr;
}

amount cluster_model::bytes_on(std::size_t position, std::size_t disk) const {
  const auto& r = replicas[position];
  return disks[disk].broker == r.broker ? r.bytes : partitions[r.partition].copy_bytes;
}

amount cluster_model::with_reserve(amount bytes) const {
  return bytes + std::floor(bytes * std::max(goal.growth_reserve_percent, 0) / 100);
}

bool cluster_model::fits(std::size_t position, std::size_t disk, amount change) const {
  const auto& v = volume_of(disk);
  if (!v.is_known) return !knows_disks && !is_healing();

  return v.used + change + v.draining + with_reserve(bytes_on(position, disk)) <= v.limit;
}

bool cluster_model::fits_target(std::size_t position, std::size_t disk) const {
  if (!fits(position, disk)) return false;
  const auto& v = volume_of(disk);
  const auto& r = replicas[position];
  if (!v.is_known || (r.exists() && disks[r.disk].volume == disks[disk].volume)) return true;
  return v.used + bytes_on(position, disk) <= v.target;
}

model_replica cluster_model::placed(std::size_t position, std::size_t disk) const {
  const auto& now = replicas[position];
  model_replica out{.partition = now.partition};
  if (disk == nowhere) return out;
  out.disk = disk;
  out.broker = disks[disk].broker;
  out.bytes = bytes_on(position, disk);
  out.is_source = out.broker != now.broker || now.is_source;
  for (const auto& before : of(now.partition, original)) {
    if (!merges_ || before.broker != out.broker) continue;
    if (before.disk == disk) return before;
    if (!before.is_estimated) out.bytes = before.bytes;
  }
  for (const std::size_t d : disks[disk].directories) {
    if (directories[d].is_open && (!out.exists() || directories[d].bytes < directories[out.directory].bytes))
      out.directory = d;
  }
  return out;
}

void cluster_model::account(std::size_t position, std::int32_t sign) {
  const auto& r = replicas[position];
  if (!r.exists()) return;
  const auto& p = partitions[r.partition];
  directories[r.directory].bytes += sign * r.bytes;
  disks[r.disk].bytes += sign * r.bytes;
  if (!p.is_internal) brokers[r.broker].total += sign;
  if (!topics[p.topic].counts.empty()) topics[p.topic].counts[r.broker] += sign;
  auto& members = disks[r.disk].replicas;
  if (sign > 0) {
    index_on_disk_[position] = members.size();
    members.push_back(position);
    return;
  }
  index_on_disk_[members.back()] = index_on_disk_[position];
  members[index_on_disk_[position]] = members.back();
  members.pop_back();
}

// Removing a replica of estimated size frees no space that the plan can rely on.
void cluster_model::replace(std::size_t position, const model_replica& with) {
  auto& r = replicas[position];
  account(position, -1);
  if (r.exists() && !r.is_estimated) volumes[disks[r.disk].volume].used -= r.bytes;
  r = with;
  if (r.exists() && !r.is_estimated) volumes[disks[r.disk].volume].used += r.bytes;
  account(position, 1);
}

void cluster_model::move(std::size_t position, std::size_t disk, plan_reason reason) {
  steps.push_back({position, replicas[position], placed(position, disk), reason});
  replace(position, steps.back().to);
}

void cluster_model::undo() {
  replace(steps.back().position, steps.back().from);
  steps.pop_back();
}

}  // namespace jackdaw::placement
