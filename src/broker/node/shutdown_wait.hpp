// The first step of a graceful shutdown: jackdaw.shutdown.isr.timeout.ms.
#pragma once

#include "context/shard_context.hpp"
#include "context/task.hpp"

namespace jackdaw::broker {

// Waits while a partition needs this broker for min.insync.replicas. The broker serves clients and followers as usual
// meanwhile, so it must not have announced its shutdown yet. Shard 0 only.
task<> await_other_replicas(shard_context& shard);

}  // namespace jackdaw::broker
