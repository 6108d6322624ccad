// Keeps an append from blocking its shard while the kernel reads the last page of a segment.
#pragma once

#include <optional>

#include "context/waits.hpp"
#include "jackdaw/log/evicted_tail.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {

inline std::optional<log::evicted_tail> find_evicted_tail(const shard_context& shard, partition& p) {
  return p.maintain([&](log::partition_log& log) { return log::find_evicted_tail(log, shard.now.wall); });
}

// The caller holds a lease for operation::batch_check, so that the partition's appends wait in order. This polls, for
// half a second at most, because a worker's queue could be full of consumers' reads of another disk.
inline task<> load_tail(shard_context& shard, log::evicted_tail tail) {
  for (int ms = 1; ms <= 256; ms *= 2) {
    co_await pause(shard, std::chrono::milliseconds(ms));
    if (tail.is_loaded()) break;
  }
}

}  // namespace jackdaw::broker
