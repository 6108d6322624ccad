// The workers, the clock and the kernel's limits for pacing::paced_disk.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "jackdaw/disk/worker_pool.hpp"
#include "jackdaw/pacing/paced_disk.hpp"

namespace jackdaw::app {

struct machine_memory {
  std::uint64_t page_bytes = 0;
  std::uint64_t total_bytes = 0;
  std::optional<std::uint64_t> container_bytes;
};

// From the text of /proc/vmstat; without it, the kernel's defaults. Like the kernel, this scales them to a container.
writeback::dirty_limits dirty_limits_of(std::string_view vmstat, const machine_memory& memory);

class system_writeback final : public pacing::host {
 public:
  // Threads start with the first writeback. At the thread limit, `fallback` does the work.
  system_writeback(std::size_t disks_max, disk::worker_pool& fallback);
  // Waits for the steps, after paced_disk::stop().
  void stop() { workers_.stop(); }

  void run(unique_function<bool()> step) override;
  time_point now() override;
  void wait_until(time_point when) override;
  writeback::write_sizes sizes() override;
  writeback::dirty_limits limits() override;

 private:
  const machine_memory memory_;
  disk::worker_pool& fallback_;
  disk::worker_pool workers_;
};

}  // namespace jackdaw::app
