#include "machine_fit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <string>
#include <vector>

#include "jackdaw/base/counted.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/disk/threads.hpp"
#include "jackdaw/net/log.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

// Kafka's default, which its example server.properties also sets. It would cap the window at what a fast client sends
// in a moment, and more than double the cost of a received byte.
constexpr std::int32_t example_buffer_bytes = 102400;

// Connections and logs have seven eighths of the descriptors. The rest has to do for each shard's event loop (4) and
// its links to the two other nodes of a usual cluster (4).
std::size_t fit_to_open_files(std::size_t shards) {
  constexpr std::size_t limit_for_shard = 64;
  const auto most = std::max<std::size_t>(open_files_max() / limit_for_shard, 1);
  if (shards <= most) return shards;
  net::server_log().warn(
      "File descriptor limit is low (limit={}): running {} instead of {}. Raise the limit (ulimit -n)",
      open_files_max(), counted(most, "shard"), shards);
  return most;
}

}  // namespace

// Each shard keeps buffers and codec tables, and a container without a CPU quota sees all cores of its host.
std::size_t default_shard_count(std::size_t cores, std::optional<std::uint64_t> limit_bytes) {
  constexpr std::uint64_t bytes_per_shard = 32 << 20;
  const std::size_t shards = std::clamp<std::uint64_t>(limit_bytes.value_or(UINT64_MAX) / bytes_per_shard, 1, cores);
  if (shards < cores) {
    net::server_log().info("Memory limit is low for {}: running {}. Set jackdaw.shards to override this",
                           counted(cores, "core"), counted(shards, "shard"));
  }
  return shards;
}

result<std::size_t> choose_shard_count(const broker_config& config, std::size_t other_threads) {
  const auto wanted = fit_to_open_files(config.shards > 0 ? static_cast<std::size_t>(config.shards)
                                                          : default_shard_count(usable_cores(), memory_limit_bytes()));
  constexpr std::size_t shared_loop_and_monitor = 2;
  const auto needed = other_threads + wanted + (wanted > 1 ? shared_loop_and_monitor : 0);
  const auto available = disk::available_threads(needed);
  if (available == needed) return wanted;
  if (available <= other_threads) {
    return fail(errc::busy,
                fmt::format("Thread limit is too low: this process can start {} more, but a node needs {}: {}",
                            counted(available, "thread"), other_threads + 1, disk::thread_limit_advice));
  }
  const auto shards = std::max<std::size_t>((available - other_threads) / 2, 1);  // the other half is for more workers
  net::server_log().warn("Thread limit is low: this process can start {} more, so it runs {} instead of {}: {}",
                         counted(available, "thread"), counted(shards, "shard"), wanted, disk::thread_limit_advice);
  return shards;
}

void fit_memory_budgets(broker_config& config, std::optional<std::uint64_t> limit_bytes) {
  constexpr std::int64_t mib = 1024 * 1024;
  if (!limit_bytes) return;
  const auto all = static_cast<std::int64_t>(*limit_bytes);
  std::vector<std::string> lowered;
  const auto fit = [&](std::string_view key, std::int64_t& budget, std::int64_t share) {
    if (config.settings.contains(key) || budget <= share) return false;
    budget = share;
    lowered.push_back(fmt::format("{}={}", key, share));
    return true;
  };
  // The budget of groups stays: their stored state may be above a lower one, and no consumer could join a group.
  const auto of_requests = std::max(all / 4, 16 * mib);
  fit("jackdaw.memory.requests.bytes", config.memory_requests_bytes, of_requests);
  // One client that doesn't read must leave room for the others.
  if (!lowered.empty()) fit("jackdaw.memory.connection.bytes", config.memory_connection_bytes, of_requests / 4);
  fit("jackdaw.memory.fetch.sessions.bytes", config.memory_fetch_sessions_bytes, std::max(all / 8, 16 * mib));
  fit("jackdaw.memory.replica.fetch.bytes", config.memory_replica_fetch_bytes, std::max(all / 8, 16 * mib));
  if (!config.console_listeners.empty())
    fit("jackdaw.memory.console.bytes", config.memory_console_bytes, std::max(all / 4, 32 * mib));
  // Each change of a dynamic setting computes this one again from the layers, so the static layer must have it.
  const std::string key_map = "log.cleaner.dedupe.buffer.size";
  if (fit(key_map, config.dynamic.cleaner.dedupe_buffer_bytes, std::max(all / 8, 8 * mib)))
    config.settings.emplace(key_map, std::to_string(config.dynamic.cleaner.dedupe_buffer_bytes));
  if (!lowered.empty())
    net::server_log().info("Memory defaults reduced to fit a limit of {} MiB: {}", all / mib, fmt::join(lowered, ", "));
}

std::size_t task_memory_bytes(std::optional<std::uint64_t> limit_bytes) {
  constexpr std::size_t usual = broker::task_memory_bytes_default;
  return std::clamp<std::uint64_t>(limit_bytes.value_or(UINT64_MAX) / 16, usual / 8, usual);
}

int socket_buffer_bytes(std::int32_t configured) { return configured == example_buffer_bytes ? -1 : configured; }

void tell_of_socket_buffers(const broker_config& config) {
  std::vector<std::string_view> keys;
  for (const auto& [key, bytes] : {std::pair("socket.send.buffer.bytes", config.socket_send_buffer_bytes),
                                   std::pair("socket.receive.buffer.bytes", config.socket_receive_buffer_bytes)}) {
    if (bytes == example_buffer_bytes && config.settings.contains(key)) keys.emplace_back(key);
  }
  if (keys.empty()) return;
  net::server_log().info(
      "Ignoring Kafka's example socket buffer size for {}: {} is treated as unset, so the operating system sizes the "
      "buffers. Any other value is applied",
      fmt::join(keys, " and "), example_buffer_bytes);
}

void tell_of_thread_limit() {
  static std::atomic<bool> has_warned = false;
  if (has_warned.exchange(true)) return;
  net::server_log().warn("Failed to start a worker thread; continuing with the existing workers: {}",
                         disk::thread_limit_advice);
}

}  // namespace jackdaw::app
