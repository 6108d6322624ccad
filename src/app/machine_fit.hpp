// Fits a broker to the limits of its machine, and says in the log what it changes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::app {

// The number of shards: as configured, or one for each core; fewer if the limit of open files leaves no room for them,
// or that of threads beside `other_threads`. errc::busy if there is no thread for any.
result<std::size_t> choose_shard_count(const broker_config& config, std::size_t other_threads);

// One shard per core, unless the memory limit is too low for that.
std::size_t default_shard_count(std::size_t cores, std::optional<std::uint64_t> limit_bytes);

// Lowers the memory budgets that aren't set, if they are too large for the memory that the process may use.
void fit_memory_budgets(broker_config& config, std::optional<std::uint64_t> limit_bytes);
// The value of server_info::task_memory_bytes.
std::size_t task_memory_bytes(std::optional<std::uint64_t> limit_bytes);

// The size to give a socket's buffer; -1 leaves it to the system.
int socket_buffer_bytes(std::int32_t configured);
// One line in the log, if the settings have buffer sizes that count as unset.
void tell_of_socket_buffers(const broker_config& config);

// For a worker pool that the system has refused another thread. Any thread; the log gets one line for all pools.
void tell_of_thread_limit();

}  // namespace jackdaw::app
