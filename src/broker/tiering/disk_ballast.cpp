#include "disk_ballast.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "entry/shard_state.hpp"
#include "member/cluster_member.hpp"
#include "store_jobs.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration ballast_check_interval = std::chrono::seconds(1);
constexpr std::uint64_t ballast_steps = 8;

// The functions that take a disk run on a worker.
struct ballast_state {
  std::uint64_t free_bytes = 0;
  std::uint64_t step_bytes = 0;  // 0 if the volume cannot be measured
  std::uint64_t size_bytes = 0;

  static std::string path_in(const std::string& directory) { return directory + "/tiered-storage-ballast"; }

  static ballast_state measure(log::disk& disk, const std::string& directory) {
    const auto free = disk.free_bytes(directory);
    const auto total = disk.total_bytes(directory);
    if (!free || !total) return {};
    const auto size = disk.file_size(path_in(directory));
    return {*free, std::min<std::uint64_t>(*total / 100, 32 << 20) / ballast_steps, size ? *size : 0};
  }

  // Leaves more than the threshold for offset commits, and less than the space that records must leave.
  void grow(log::disk& disk, const std::string& directory) const {
    const auto spare = free_bytes - std::min(free_bytes, 3 * step_bytes);
    const auto wanted = std::min(size_bytes + spare, ballast_steps * step_bytes);
    if (wanted <= size_bytes) return;
    if (const auto file = disk.open(path_in(directory), log::open_mode::create))
      static_cast<void>((*file)->allocate(wanted));
  }

  result<void> shrink(log::disk& disk, const std::string& directory) const {
    const auto file = disk.open(path_in(directory), log::open_mode::write_existing);
    if (!file) return file.error();
    return (*file)->truncate(size_bytes - std::min(size_bytes, step_bytes));
  }
};

task<ballast_state> measure_ballast(shard_state& s, std::string directory) {
  auto& disk = s.disk();
  co_return co_await on_worker(s, work_class::bulk, [&] { return ballast_state::measure(disk, directory); });
}

bool is_metadata_log_full(shard_state& s) {
  if (!s.metadata) return false;
  const auto& trouble = s.metadata->peers().disk_trouble();
  return trouble && trouble->code == errc::no_space;
}

}  // namespace

task<> maintain_ballast(shard_state& control_shard, std::size_t directory) {
  if (!control_shard.is_in_service || is_metadata_log_full(control_shard)) co_return;
  const std::string path = control_shard.storage().directory_path(directory);
  const bool is_needed = !control_shard.image->remote_topics().empty();
  auto& disk = control_shard.disk();
  co_await on_worker(control_shard, work_class::bulk, [&] {
    if (is_needed) return ballast_state::measure(disk, path).grow(disk, path);
    if (const auto file = ballast_state::path_in(path); disk.exists(file)) static_cast<void>(disk.remove(file));
  });
}

task<> release_ballast_when_full(shard_state& control_shard, std::size_t directory) {
  const std::string path = control_shard.storage().directory_path(directory);
  auto& disk = control_shard.disk();
  while (!control_shard.storage().is_failed(directory)) {
    co_await pause(control_shard, ballast_check_interval);
    if (control_shard.is_in_service && control_shard.image->remote_topics().empty()) continue;
    const auto found = co_await measure_ballast(control_shard, path);
    // A metadata entry can be larger than a step.
    const auto needed = found.step_bytes * (is_metadata_log_full(control_shard) ? ballast_steps : 1);
    if (found.size_bytes == 0 || found.free_bytes >= needed) continue;
    // A node that starts with a full disk may need space before it learns the cluster's root.
    if (!control_shard.image->remote_roots().empty()) {
      const auto reached = co_await verify_marker(control_shard, work_class::remote_control);
      if (!reached) continue;
    }
    const auto shrunk = co_await on_worker(control_shard, work_class::bulk, [&] { return found.shrink(disk, path); });
    if (!shrunk) continue;
    control_shard.log(log_component::server, log_level::warning,
                      fmt::format("Reserved disk space released (directory={} bytes={}): the disk is full, and uploads "
                                  "to tiered storage need metadata writes before they can free it",
                                  path, std::min(found.size_bytes, found.step_bytes)));
  }
}

task<> watch_metadata_space(shard_state& control_shard) {
  auto& is_low = control_shard.pools().is_metadata_space_low;
  while (true) {
    co_await pause(control_shard, ballast_check_interval);
    ballast_state found;
    if (!control_shard.image->remote_topics().empty())
      found = co_await measure_ballast(control_shard, control_shard.storage().metadata_directory());
    const bool was_low = is_low.exchange(found.free_bytes < 2 * found.step_bytes);
    if (was_low || !is_low) continue;
    control_shard.log(log_component::server, log_level::warning,
                      fmt::format("Metadata disk nearly full (free_bytes={}): while this node is the active "
                                  "controller, it rejects offset commits so that uploads can free space",
                                  found.free_bytes));
  }
}

}  // namespace jackdaw::broker
