#include "balance_findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "jackdaw/placement/volumes.hpp"

namespace jackdaw::admin {
namespace {

constexpr double uneven_usage_min_percent = 60;
constexpr double uneven_difference_min_points = 20;

struct volume_usage {
  const data_directory* directory = nullptr;  // the first on the volume
  double used_percent = 0;
  double replica_percent = 0;
  std::set<topic_partition> partitions{};  // with data
};

// The fullest volume comes first. Failed directories and those of unknown size are left out.
std::vector<volume_usage> volume_usages_of(const std::vector<data_directory>& directories) {
  std::map<std::int32_t, std::vector<jackdaw::placement::plan_directory>> earlier;
  std::map<std::string, volume_usage> by_name;
  for (const auto& d : directories) {
    if (d.error != protocol::error_code::none || d.total_bytes <= 0 || d.usable_bytes < 0) continue;
    const auto percent = [&d](std::int64_t bytes) {
      return 100 * static_cast<double>(bytes) / static_cast<double>(d.total_bytes);
    };
    jackdaw::placement::plan_directory seen{d.path, "", d.total_bytes, d.usable_bytes};
    seen.volume = jackdaw::placement::infer_volume(broker_id{d.broker}, earlier[d.broker], seen, d.block_device);
    earlier[d.broker].push_back(seen);
    auto& volume = by_name.try_emplace(seen.volume, volume_usage{&d, 100 - percent(d.usable_bytes)}).first->second;
    volume.replica_percent += percent(d.size_bytes());
    for (const auto& r : d.replicas) {
      if (r.size_bytes > 0) volume.partitions.insert({r.topic, partition_id{r.partition}});
    }
  }
  std::vector<volume_usage> out;
  for (auto& entry : by_name) out.push_back(std::move(entry.second));
  std::ranges::stable_sort(out, std::greater{}, &volume_usage::used_percent);
  return out;
}

bool is_much_fuller(const volume_usage& full, const volume_usage& other) {
  return full.used_percent >= uneven_usage_min_percent &&
         full.used_percent - other.used_percent >= uneven_difference_min_points;
}

// A broker cannot have two replicas of a partition.
bool can_take_replica(const std::vector<volume_usage>& all, const volume_usage& from, const volume_usage& to) {
  if (to.directory->is_cordoned) return false;
  if (from.directory->broker == to.directory->broker) return true;
  return std::ranges::any_of(from.partitions, [&](const auto& partition) {
    return std::ranges::none_of(all, [&](const auto& volume) {
      return volume.directory->broker == to.directory->broker && volume.partitions.contains(partition);
    });
  });
}

// A new controller starts without a status, and reports nothing while it has no work.
bool changes_healing_status(const events::named_event& e) {
  return e.type == "controller_elected" ||
         (e.type.starts_with("self_healing_") && !e.type.starts_with("self_healing_move_"));
}

std::string stalled_healing_fix(const std::string& reason) {
  const auto has = [&reason](std::string_view text) { return reason.find(text) != std::string::npos; };
  if (has("is not catching up")) return "run: jackdaw config set broker default SETTING=BYTES_PER_SECOND";
  if (has("manual reassignment") || has("being reassigned")) return "run: jackdaw reassign status";
  if (has("paused for too long")) return "repair or stop any broker that lags or keeps restarting";
  if (has("permission")) return "add an ACL that grants this permission to the principal of the nodes";
  if (has("failed on several brokers"))
    return "check the disks and server logs of these brokers and of the partition leaders. To rebuild offline "
           "replicas, run: jackdaw reassign run --balance";
  if (has("in-sync replicas")) return "start the brokers that have the partition's other replicas";
  if (reason.starts_with("several brokers") || reason.starts_with("rack "))
    return "start the offline brokers. For each one that is gone permanently, run: jackdaw cluster decommission ID";
  return "add a broker or disk space, or uncordon a broker. To see the obstacles, run: jackdaw reassign plan --balance";
}

}  // namespace

std::optional<node_problem> self_healing_problem(const std::vector<events::named_event>& history) {
  const events::named_event* last = nullptr;
  // The IDs have the order of the metadata log, whereas the times come from the clocks of different controllers.
  for (const auto& e : history) {
    if (changes_healing_status(e) && (last == nullptr || last->id < e.id)) last = &e;
  }
  if (last == nullptr) return std::nullopt;
  std::string reason;
  for (const auto& f : last->fields) {
    if (const auto* text = std::get_if<std::string>(&f.value); text != nullptr && f.key == "reason") reason = *text;
  }
  if (last->type == "self_healing_stalled")
    return node_problem{"self_healing_stalled", {"Self-healing stalled: " + reason, "", stalled_healing_fix(reason)}};
  if (last->type != "self_healing_paused") return std::nullopt;
  return node_problem{"self_healing_paused",
                      {"Self-healing paused (" + reason + ')', "",
                       "it resumes automatically. See Self-healing in docs/operations/balancing.md"},
                      true};
}

bool is_disk_usage_uneven(const std::vector<data_directory>& directories) {
  const auto volumes = volume_usages_of(directories);
  return !volumes.empty() && is_much_fuller(volumes.front(), volumes.back());
}

std::optional<node_problem> disks_uneven(const std::vector<data_directory>& directories) {
  const auto volumes = volume_usages_of(directories);
  const auto text = [](const volume_usage& v) {
    return fmt::format("{} on broker {} is {:.0f}% full", v.directory->path, v.directory->broker, v.used_percent);
  };
  for (const auto& full : volumes) {
    for (auto other = volumes.rbegin(); other != volumes.rend() && is_much_fuller(full, *other); ++other) {
      if (full.replica_percent - other->replica_percent < uneven_difference_min_points) continue;
      if (!can_take_replica(volumes, full, *other)) continue;
      return node_problem{"disks_uneven",
                          {fmt::format("Uneven disk usage ({}, {})", text(full), text(*other)), "",
                           "to preview a rebalance, run: jackdaw reassign plan --balance"},
                          true};
    }
  }
  return std::nullopt;
}

}  // namespace jackdaw::admin
