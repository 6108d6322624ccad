#include "disk_monitor.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node_pools.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration warning_interval = std::chrono::minutes(5);

}  // namespace

disk_monitor::disk_monitor(shard_context& control_shard) : shard_(control_shard) {
  const auto& storage = shard_.storage();
  for (std::size_t i = 0; i < storage.directory_count(); ++i) directories_.push_back({storage.directory_path(i), i});
  if (std::ranges::count(directories_, storage.metadata_directory(), &directory::path) == 0)
    directories_.push_back({storage.metadata_directory(), storage.directory_count()});
}

void disk_monitor::sample() {
  const auto now = shard_.now.steady;
  for (auto& d : directories_) {
    const bool was_slow = d.health.is_slow();
    const bool was_saturated = d.health.is_saturated();
    d.health.add(status_of(d), now);
    const auto problem = problem_of(d);
    if (!problem) {
      if (was_slow || was_saturated) shard_.log(log_level::info, "Disk has recovered (path=" + d.path + ")");
      continue;
    }
    const bool is_worse = (problem->is_slow && !was_slow) || (problem->is_saturated && !was_saturated);
    if (!is_worse && now < d.next_warning) continue;
    d.next_warning = now + warning_interval;
    shard_.log(log_level::warning, fmt::format("Disk is {} (path={}): {}. To fix this, {}", problem->condition(),
                                               d.path, problem->symptoms(), problem->remedy()));
  }
}

writeback::device_status disk_monitor::status_of(const directory& d) const {
  return shard_.pools().devices[d.device]->status();
}

std::vector<disk_problem> disk_monitor::problems() const {
  std::vector<disk_problem> out;
  for (const auto& d : directories_) {
    if (auto problem = problem_of(d)) out.push_back(std::move(*problem));
  }
  return out;
}

std::optional<disk_problem> disk_monitor::problem_of(const directory& d) const {
  auto problem = d.health.problem();
  if (!problem) return std::nullopt;
  const auto& devices = shard_.pools().devices;
  problem->directory = d.path;
  problem->has_metadata_log = devices[d.device] == devices.back();
  return problem;
}

}  // namespace jackdaw::broker
