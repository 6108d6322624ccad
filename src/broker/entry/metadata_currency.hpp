// Whether a shard's metadata may be stale, so that another broker may lead its partitions without its knowledge.
#pragma once

#include <cstdint>
#include <optional>

#include "shard_state.hpp"

namespace jackdaw::broker {

// Completes when this node has caught up with the quorum leader and published the entries to its shards.
task<> until_metadata_is_current(shard_state* control_shard);

// Used on one shard's thread.
class metadata_currency {
 public:
  explicit metadata_currency(shard_state& shard) : shard_(shard) {}

  // `shard.controller` has changed.
  void controller_moved();
  // If true, errors that are fatal for a producer or reset a consumer must be replaced by retriable ones: a newer
  // leader may have the records that this broker lacks.
  bool may_be_stale() const noexcept { return !has_caught_up_ || shard_.held.is_holding(); }
  // When this shard lost the last controller with which it had caught up. Nothing once it has caught up again.
  std::optional<time_point> behind_since() const noexcept { return behind_since_; }

 private:
  task<> catch_up(std::uint64_t generation);

  shard_state& shard_;
  // With the current controller. A broker that reconnects knows the controller before it has the missed metadata, and
  // holds no requests meanwhile if its connections were reset rather than silent.
  bool has_caught_up_ = false;
  std::optional<time_point> behind_since_;
  std::uint64_t generation_ = 0;  // counts controller changes
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
