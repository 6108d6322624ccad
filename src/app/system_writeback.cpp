#include "system_writeback.hpp"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <thread>

#include "jackdaw/disk/whole_file.hpp"
#include "machine_fit.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

std::optional<std::uint64_t> vmstat_value(std::string_view vmstat, std::string_view key) {
  const auto at = vmstat.find(key);
  if (at == std::string_view::npos) return std::nullopt;
  std::uint64_t value = 0;
  const auto parsed = std::from_chars(vmstat.data() + at + key.size(), vmstat.data() + vmstat.size(), value);
  return parsed.ec == std::errc{} && value != 0 ? std::optional(value) : std::nullopt;
}

machine_memory this_machine() {
  const auto page = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  return {page, page * static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES)), memory_limit_bytes()};
}

}  // namespace

writeback::dirty_limits dirty_limits_of(std::string_view vmstat, const machine_memory& memory) {
  const auto total_pages = memory.total_bytes / memory.page_bytes;
  const auto background = vmstat_value(vmstat, "nr_dirty_background_threshold ").value_or(total_pages / 10);
  const auto hard = vmstat_value(vmstat, "nr_dirty_threshold ").value_or(total_pages / 5);
  const auto usable = std::min(memory.container_bytes.value_or(UINT64_MAX), memory.total_bytes);
  const auto bytes_of = [&](std::uint64_t pages) {
    const double share = static_cast<double>(usable) / static_cast<double>(memory.total_bytes);
    return static_cast<std::uint64_t>(static_cast<double>(pages * memory.page_bytes) * share);
  };
  // The kernel starts to pause writers halfway between its two thresholds.
  return {bytes_of(background), bytes_of((background + hard) / 2)};
}

system_writeback::system_writeback(std::size_t disks_max, disk::worker_pool& fallback)
    : memory_(this_machine()), fallback_(fallback), workers_({disks_max, 0, tell_of_thread_limit, true}) {}

void system_writeback::run(unique_function<bool()> step) {
  const auto shared = std::make_shared<unique_function<bool()>>(std::move(step));
  unique_function<void()> steps = [shared] {
    while ((*shared)()) continue;
  };
  if (workers_.try_run(steps)) return;
  // One step at a time, because this may be the only thread for all syncs.
  fallback_.run([this, shared] {
    if ((*shared)()) run(std::move(*shared));
  });
}

time_point system_writeback::now() { return time_point(std::chrono::steady_clock::now().time_since_epoch()); }

void system_writeback::wait_until(time_point when) { std::this_thread::sleep_for(when - now()); }

writeback::write_sizes system_writeback::sizes() {
  return {std::max(writeback::write_sizes{}.unit_bytes, memory_.page_bytes)};
}

writeback::dirty_limits system_writeback::limits() {
  const auto vmstat = disk::whole_file("/proc/vmstat");
  return dirty_limits_of(vmstat ? *vmstat : std::string(), memory_);
}

}  // namespace jackdaw::app
