#include "shutdown_wait.hpp"

#include <fmt/format.h>

#include <chrono>

#include "context/waits.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/safe_shutdown.hpp"

namespace jackdaw::broker {

task<> await_other_replicas(shard_context& shard) {
  using action = controller::shutdown_gate::action;
  constexpr duration isr_poll_interval = std::chrono::milliseconds(100);
  const std::chrono::milliseconds timeout(setting<std::int32_t>(shard.config(), "jackdaw.shutdown.isr.timeout.ms"));
  if (timeout.count() == 0 || !shard.config().is_broker || !shard.is_in_service) co_return;
  controller::shutdown_gate gate(shard.node_id(), shard.now.steady, timeout);
  bool has_logged = false;
  for (;;) {
    const auto next = gate.poll(*shard.image, shard.config(), shard.controller.is_known(), shard.now.steady);
    if (next == action::give_up) {
      shard.log(log_level::warning,
                fmt::format("Timed out waiting for in-sync replicas (partition={}): shutting down although acks=all "
                            "writes will be rejected",
                            gate.blocking_partition()));
    }
    if (next != action::wait) co_return;
    if (!has_logged && !gate.blocking_partition().empty()) {
      has_logged = true;
      shard.log(log_level::warning,
                fmt::format("Shutdown is waiting for in-sync replicas (partition={} timeout_ms={}): without this "
                            "broker, the partition would be below min.insync.replicas",
                            gate.blocking_partition(), timeout.count()));
    }
    co_await pause(shard, isr_poll_interval);
  }
}

}  // namespace jackdaw::broker
