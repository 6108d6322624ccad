// Builds the model from samples that can be missing or inconsistent.
#include <algorithm>

#include "cluster_model.hpp"
#include "jackdaw/placement/volumes.hpp"

namespace jackdaw::placement {

namespace {

constexpr std::size_t small_topic_replicas = 12;

template <class T>
bool is_listed(const std::vector<T>& all, const T& one) {
  return std::ranges::find(all, one) != all.end();
}

bool has_size(const plan_log& log) { return log.bytes && *log.bytes >= 0; }

// If the directories of a volume disagree, the fullest sample applies.
void add_sample(model_volume& volume, const plan_directory& input) {
  if (input.is_offline || input.capacity_bytes.value_or(0) <= 0 || input.free_bytes.value_or(-1) < 0) return;
  const auto capacity = static_cast<amount>(*input.capacity_bytes);
  volume.capacity = volume.is_known ? std::min(volume.capacity, capacity) : capacity;
  volume.used = std::max(volume.used, capacity - static_cast<amount>(*input.free_bytes));
  volume.is_known = true;
}

}  // namespace

cluster_model::cluster_model(const std::vector<plan_broker>& all_brokers,
                             const std::vector<plan_partition>& all_partitions, const plan_goal& wanted, bool merges)
    : input_brokers(all_brokers), input_partitions(all_partitions), goal(wanted), merges_(merges) {
  std::map<std::string, std::size_t> racks, volume_names, topic_names;
  for (const auto& b : all_brokers) add_broker(b, racks.try_emplace(b.rack, racks.size()).first->second, volume_names);
  knows_disks = std::ranges::any_of(volumes, &model_volume::is_known);
  pending_.resize(directories.size());
  for (const auto& p : all_partitions)
    add_partition(p, topic_names.try_emplace(p.topic, topic_names.size()).first->second);
  finish_loading();
  original = replicas;
}

void cluster_model::add_broker(const plan_broker& input, std::size_t rack,
                               std::map<std::string, std::size_t>& volume_names) {
  const bool serves = input.is == plan_broker::state::serves;
  broker_index[input.id] = brokers.size();
  brokers.push_back({.rack = rack,
                     .must_empty = input.is == plan_broker::state::leaving,
                     .is_online = input.is != plan_broker::state::down,
                     .total = input.other_replicas});
  for (const auto& d : input.directories) {
    const std::size_t volume =
        d.volume.empty() ? volumes.size() : volume_names.try_emplace(d.volume, volumes.size()).first->second;
    if (volume == volumes.size()) volumes.emplace_back();
    add_sample(volumes[volume], d);
    add_directory(&d, volume, serves && !d.is_offline && !d.is_cordoned);
  }
  volumes.emplace_back();
  add_directory(nullptr, volumes.size() - 1, serves && input.directories.empty());
  if (brokers.back().is_open && !is_listed(open_racks, rack)) open_racks.push_back(rack);
}

void cluster_model::add_directory(const plan_directory* input, std::size_t volume, bool is_open) {
  auto& broker = brokers.back();
  const auto found = std::ranges::find(broker.disks, volume, [&](std::size_t d) { return disks[d].volume; });
  const std::size_t disk = found == broker.disks.end() ? disks.size() : *found;
  if (disk == disks.size()) {
    disks.push_back({.broker = brokers.size() - 1, .volume = volume});
    broker.disks.push_back(disk);
    volumes[volume].disks.push_back(disk);
  }
  broker.is_open |= is_open;
  broker.directories.push_back(directories.size());
  disks[disk].is_open |= is_open;
  disks[disk].is_online |= input == nullptr || !input->is_offline;
  disks[disk].directories.push_back(directories.size());
  directories.push_back({input, disk, is_open});
}

std::size_t cluster_model::find_directory(std::size_t broker, const std::string& path) const {
  const auto& own = brokers[broker].directories;
  if (own.size() == 2) return own.front();
  for (const std::size_t d : own)
    if (directories[d].input != nullptr && directories[d].input->path == path) return d;
  return own.back();
}

void cluster_model::add_partition(const plan_partition& input, std::size_t topic) {
  model_partition p{.topic = topic, .first = replicas.size()};
  p.is_internal = input.topic.starts_with("__");
  p.is_pinned = input.is_pinned || !input.adding.empty() || !input.removing.empty();
  for (const auto& log : input.logs) {
    p.is_pinned |= !log.future_directory.empty();
    if (!has_size(log)) continue;
    p.copy_bytes = std::max(p.copy_bytes, static_cast<amount>(*log.bytes));
    // A replica that is catching up says nothing about the size of the partition.
    p.is_size_known |= is_listed(input.in_sync, log.broker);
  }
  knows_sizes |= p.is_size_known;
  partitions.push_back(p);
  for (const broker_id id : input.replicas) add_replica(input, id);
  auto& added = partitions.back();
  const std::size_t existing = replicas.size() - p.first;
  added.wanted = goal.replicas && !input.is_pinned ? static_cast<std::size_t>(std::max(*goal.replicas, 1)) : existing;
  added.positions = std::max(existing, std::min(added.wanted, brokers.size()));
  replicas.resize(p.first + added.positions, {.partition = partitions.size() - 1});
  topics.resize(std::max(topics.size(), topic + 1));
  for (std::size_t r = p.first; r < replicas.size(); ++r) topics[topic].replicas.push_back(r);
}

void cluster_model::add_replica(const plan_partition& input, broker_id id) {
  static const plan_log unreported;
  auto& p = partitions.back();
  const auto found = std::ranges::find(input.logs, id, &plan_log::broker);
  const plan_log& log = found == input.logs.end() ? unreported : *found;
  model_replica r{.partition = partitions.size() - 1, .broker = broker_index.at(id), .is_estimated = !has_size(log)};
  r.directory = find_directory(r.broker, log.directory);
  r.bytes = r.is_estimated ? p.copy_bytes : static_cast<amount>(*log.bytes);
  const auto* directory = directories[r.directory].input;
  r.is_source = brokers[r.broker].is_online && is_listed(input.in_sync, id) && !is_listed(input.failed, id) &&
                !(directory && directory->is_offline);
  p.has_source |= r.is_source;
  const amount present = r.is_estimated ? 0 : r.bytes;
  const bool is_removed = is_listed(input.removing, id);
  if (is_removed || !log.future_directory.empty()) {
    auto& volume = volumes[disks[directories[r.directory].disk].volume];
    volume.draining += present;
    volume.used -= present;
  }
  if (!log.future_directory.empty()) {
    r.directory = find_directory(r.broker, log.future_directory);
    pending_[r.directory] += std::max(r.bytes - std::max(static_cast<amount>(log.future_bytes), 0.0), 0.0);
  } else if (is_listed(input.adding, id)) {
    pending_[r.directory] += p.copy_bytes - present;
    r.bytes = p.copy_bytes;
    r.is_estimated = false;
  }
  r.disk = directories[r.directory].disk;
  if (!is_removed) replicas.push_back(r);
}

void cluster_model::finish_loading() {
  amount largest = 0;
  for (const auto& p : partitions) largest = std::max(largest, p.copy_bytes);
  for (auto& p : partitions) {
    if (!p.is_size_known) p.copy_bytes = largest;
    p.is_movable = !p.is_pinned && p.has_source && (p.is_size_known || !(knows_sizes || knows_disks));
  }
  for (auto& t : topics)
    if (t.replicas.size() > small_topic_replicas) t.counts.resize(brokers.size());
  for (std::size_t d = 0; d < directories.size(); ++d) {
    const auto& disk = disks[directories[d].disk];
    if (directories[d].input != nullptr) volumes[disk.volume].used += pending_[d];
    // A copy whose directory is unknown can arrive on any volume of its broker.
    if (directories[d].input != nullptr) continue;
    for (const std::size_t own : brokers[disk.broker].disks) volumes[disks[own].volume].draining += pending_[d];
  }
  index_on_disk_.resize(replicas.size());
  std::vector<amount> reported(volumes.size());
  for (std::size_t r = 0; r < replicas.size(); ++r) {
    account(r, 1);
    if (replicas[r].exists() && !replicas[r].is_estimated)
      reported[disks[replicas[r].disk].volume] += replicas[r].bytes;
  }
  const std::int32_t limit = std::clamp(goal.disk_limit_percent, 0, 100);
  const std::int32_t target = std::clamp(goal.disk_target_percent, 0, limit);
  for (std::size_t v = 0; v < volumes.size(); ++v) {
    // Sizes and free space are sampled at different times, so the higher usage applies.
    auto& volume = volumes[v];
    volume.used = std::max(volume.used, reported[v]);
    volume.limit = usage_limit(volume.capacity, volume.used - reported[v], limit);
    volume.target = usage_limit(volume.capacity, volume.used - reported[v], target);
    volume.is_full_of_other_files = volume.limit * 100 > volume.capacity * limit;
  }
}

}  // namespace jackdaw::placement
