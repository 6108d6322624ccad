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

// The caller holds a lease for operation::batch_check, so that the partition's appends wait in order.
inline task<> load_tail(shard_context& shard, log::evicted_tail tail) {
  co_await on_worker(shard, work_class::read, [&tail] { tail.load(); });
}

}  // namespace jackdaw::broker
