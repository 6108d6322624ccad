// Whether a restarted broker has rejoined its ISRs, and the return of its leaderships once it has.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "jackdaw/controller/walks.hpp"

namespace jackdaw::controller {

// A partition whose ISR the broker has yet to join. Partitions without a leader do not count, because the broker
// cannot catch up with them. Neither do replicas that a reassignment is still adding.
//
// The search begins at `hint`. Pass the previous result, which makes polling cheap.
std::optional<partition_cursor> find_lagging_replica(const metadata::image& image, broker_id id,
                                                     const partition_cursor& hint = {});

// Runs one preferred leader election per broker epoch or exclusion, without waiting for
// leader.imbalance.check.interval.seconds. One pass over the partitions finds the brokers that are in sync, and the
// next pass elects them. A new controller does not know which brokers have just restarted, so it treats all of them
// that way.
class leadership_return {
 public:
  // Whether an active broker has not had its election.
  bool is_needed(const metadata::image& image, const broker_config& config) const;
  // The next part of a pass.
  std::vector<metadata::record> step(const metadata::image& image, const broker_config& config,
                                     const walk_limits& limits = {});
  bool is_in_pass() const noexcept { return next_.has_value(); }

 private:
  using broker_epochs = std::map<broker_id, broker_epoch>;

  void end_pass(const metadata::image& image);

  std::optional<partition_cursor> next_;
  std::set<broker_id> lagging_;  // in this pass
  broker_epochs in_sync_;        // in the previous pass
  broker_epochs elected_;
};

}  // namespace jackdaw::controller
