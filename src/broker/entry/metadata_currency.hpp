// Whether a shard's metadata may be stale, so that another broker may lead its partitions without its knowledge.
#pragma once

#include <cstdint>

#include "shard_state.hpp"

namespace jackdaw::broker {

// Used on one shard's thread.
class metadata_currency {
 public:
  explicit metadata_currency(shard_state& shard) : shard_(shard) {}

  // `shard.controller` has changed.
  void controller_moved();
  // If true, errors that are fatal for a producer or reset a consumer must be replaced by retriable ones: a newer
  // leader may have the records that this broker lacks.
  bool may_be_stale() const noexcept { return !has_caught_up_ || shard_.held.is_holding(); }

 private:
  task<> catch_up(std::uint64_t generation);

  shard_state& shard_;
  // With the current controller. A broker that reconnects knows the controller before it has the missed metadata, and
  // holds no requests meanwhile if its connections were reset rather than silent.
  bool has_caught_up_ = false;
  std::uint64_t generation_ = 0;  // counts controller changes
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
