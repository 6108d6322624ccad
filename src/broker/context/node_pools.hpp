// The limits that apply to a node as a whole. All shards draw from the same pools, so no limit depends on their number.
#pragma once

#include <functional>
#include <memory>

#include <atomic>
#include <vector>
#include "cluster_time.hpp"
#include "feature_list.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/say_once.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/shared_rate.hpp"
#include "jackdaw/writeback/device.hpp"
#include "producer_id_pool.hpp"
#include "request_stamp.hpp"
#include "session_pools.hpp"

namespace jackdaw::security {
class checked_passwords;
}

namespace jackdaw::broker {

class journal_queue;
class quota_meters;
struct server_info;

// One feature's node-wide state. Thread-safe. The hooks are called by the node_pools functions of the same names.
struct feature_pools {
  virtual ~feature_pools() = default;
  virtual void set_limits(const dynamic_config& /*settings*/, time_point /*now*/) {}
  virtual void revoke_grants() {}
};

// Every member is thread-safe.
struct node_pools {
  using post_function = std::function<void(shard_id, unique_function<void()>)>;

  node_pools(const server_info& server, post_function post);

  // Only shard 0 calls this, so a shard with older metadata can't restore an old limit.
  void set_limits(const dynamic_config& settings, time_point now);
  // While a shard is stalled: frees the slots for disk jobs that it was granted.
  void revoke_grants();

  // A `wake` function for a budget_waiter. It runs `resume` on the shard's thread, unless the waiter is gone by then.
  unique_function<void()> waker(shard_id shard, unique_function<void()> resume) const;

  // Runs a task on a shard. Unlike environment::post, any thread may call it.
  post_function run_at;

  fetch_session_pools fetch_sessions;
  shared_budget large_metadata_responses{2};  // that are being built
  shared_budget overdue_commits;              // bytes, see entry/commit_timeouts.hpp

  // Bytes per second.
  shared_rate leader_replication;
  shared_rate follower_replication;
  shared_rate balancing;
  shared_rate directory_moves;

  // The shared half of jackdaw.memory.replica.fetch.bytes (partitions/replication/replica_fetcher.cpp).
  shared_budget replica_responses;
  shared_rate cleaning{duration::zero(), duration::zero()};

  // Concurrent disk jobs.
  std::vector<shared_budget> syncs;  // by data directory
  shared_budget moves;
  shared_budget gap_repairs{4};    // each holds a part of task_memory_bytes
  shared_budget log_creations{4};  // few, so that other bulk jobs run in between
  // An opening takes two units of an odd limit. A headroom of one then lowers its priority but not the concurrency.
  static constexpr std::size_t opening_units = 2;
  shared_budget log_openings;

  std::vector<std::shared_ptr<journal_queue>> journals;  // by data directory
  // By data directory, followed by that of the metadata log. Never null.
  std::vector<std::shared_ptr<writeback::device>> devices;

  shared_budget logs_with_files;
  std::atomic<time_point> files_reclaimed_at{time_point::min()};  // see file_budget

  // By data directory: the bytes that records may take before the next measurement (partitions/partition.cpp).
  struct append_allowance {
    std::atomic<std::int64_t> bytes{0};
  };
  std::vector<append_allowance> append_allowances;
  // The rest is for the metadata writes of uploads (tiering/disk_ballast.hpp).
  std::atomic<bool> is_metadata_space_low{false};

  shared_budget telemetry_clients{16'384};
  shared_budget telemetry_bytes{32 << 20};

  guarded<producer_id_pool> producer_ids;
  guarded<broker::leader_clock> leader_clock;
  shared_cluster_time cluster_time;

  feature_list<feature_pools> features;
  std::shared_ptr<quota_meters> quotas;
  std::shared_ptr<guarded<security::checked_passwords>> passwords;
  guarded<say_once> warnings{say_once({.keys_max = 1000, .forgets_when_full = false})};
};

}  // namespace jackdaw::broker
