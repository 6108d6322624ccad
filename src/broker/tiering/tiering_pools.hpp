// The node-wide limits and state of tiered storage.
#pragma once

#include <atomic>
#include <memory>
#include <set>
#include <string>

#include "bad_objects.hpp"
#include "context/node_pools.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/tier/copy_quota.hpp"
#include "jackdaw/tier/ownership.hpp"

namespace jackdaw::broker {

class remote_cache;

// Whether this broker finds the cluster marker in its object store. Uploads require `present`. Uploaded local segments
// are kept while it is `missing`. A store failure leaves the state unchanged.
enum class marker_state : std::uint8_t { unknown, present, missing };

// Whether this cluster owns its root in the store. `unverified` lasts from startup until the cluster renews its claim.
enum class owner_state : std::uint8_t { unverified, owned, other };

// What a job needs to verify the ownership on any shard. Shard 0 keeps it current (tiering/root_owner.hpp).
struct root_status {
  tier::root_view view;
  time_point verified_until = time_point::min();  // until then, a job needs no listing of its own
  bool has_seen_rival = false;
  std::string dispute{};        // the keys of the disputes in the last listing, separated by commas
  timestamp_ms store_time{-1};  // of the newest claim in the last listing; -1 if unknown
};

// Every member is thread-safe.
struct tiering_pools final : feature_pools {
  tiering_pools(const server_info& server, node_pools& node);

  void set_limits(const dynamic_config& settings, time_point now) override;
  void revoke_grants() override;

  bool is_low_on_space(std::size_t directory) { return low_directories.lock()->contains(directory); }

  // Those with less than jackdaw.remote.storage.min.free.bytes. Measured only while that can release records.
  guarded<std::set<std::size_t>> low_directories;
  std::atomic<marker_state> remote_marker{marker_state::unknown};
  guarded<broker::bad_objects> bad_objects;
  // Downloads of replica state. A restore holds a chunk in memory for each slot, and leaves some slots to the others.
  static constexpr std::size_t restore_headroom = 8;
  shared_budget remote_restarts;
  shared_budget archive_copies;  // each holds a chunk in memory
  std::atomic<owner_state> remote_owner{owner_state::unverified};
  guarded<root_status> remote_root;
  shared_budget backup_pins;  // segments that are held open until their upload; they also count as logs with files
  tier::copy_quota remote_copies;
  // More slots for uploads with a deadline. Each priority leaves some for the higher ones (tiering/upload_slots.hpp).
  static constexpr std::size_t upload_slots_per_priority = 2;
  shared_budget remote_priority_uploads;
  shared_budget remote_uploads;           // segments in flight
  shared_budget remote_indexes{16};       // apart, so that a commit doesn't wait for other partitions' segments
  shared_budget remote_cleanups{4};       // few, so that they leave remote_control threads for new replicas
  shared_budget remote_deletions{2};      // that hold or wait for one of remote_cleanups
  shared_budget remote_log_openings{4};   // of idle logs; few, so that those that requests wait for come first
  shared_budget remote_verifications{1};  // of the store, for backup uploads
  guarded<say_once> remote_failures{say_once({.keys_max = 100, .again_after = std::chrono::minutes(1)})};
  std::shared_ptr<remote_cache> remote_objects;  // null without an object store
};

inline tiering_pools& tiering_pools_of(const shard_context& shard) {
  return shard.pools().features.get<tiering_pools>();
}

}  // namespace jackdaw::broker
