// The I/O of self-healing (controller/self_healing.hpp). auto_balancer schedules it.
#pragma once

#include "active_controller.hpp"
#include "jackdaw/controller/self_healing.hpp"

namespace jackdaw::broker {

// Sends DescribeLogDirs to the active brokers, and waits for them up to a timeout.
task<controller::disk_samples> collect_disk_samples(shard_context& control_shard, metadata::image_ptr image);

struct healing_outcome {
  bool needs_samples = false;
  bool has_acted = false;
  bool has_failed = false;  // no action of the step took effect
  bool is_busy = false;     // automatic balancing must wait
  bool is_stalled = false;
  bool is_idle = false;
};

// Shard 0's thread only. A variable of the task that calls it, because a worker uses it. All arguments outlive it.
class self_healer {
 public:
  self_healer(shard_context& control_shard, const cluster_state& state, active_controller& decides,
              event_outbox& outbox)
      : shard_(control_shard), state_(state), decides_(decides), outbox_(outbox) {}

  task<healing_outcome> step(const controller::disk_samples* samples);

 private:
  // Returns whether any action took effect.
  task<bool> execute(const controller::healing_step* next);

  shard_context& shard_;
  const cluster_state& state_;
  active_controller& decides_;
  event_outbox& outbox_;
  controller::healer core_;
};

}  // namespace jackdaw::broker
