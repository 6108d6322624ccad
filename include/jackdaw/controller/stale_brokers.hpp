// Brokers that respond to the active controller but no longer apply the metadata log, usually because their metadata
// disk is full or hung.
//
//   current --behind, and no progress for the timeout--> stale --at most half the timeout behind--> current
//           '--more than the timeout behind, for five timeouts--^
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

struct metadata_progress {
  raft_index applied;
  std::uint64_t snapshot_bytes = 0;  // received in a transfer that has not failed before
  bool has_responded = true;         // since the previous sample; the session timeout handles the others
};

// Measures lag in time, so that it does not depend on the commit rate. One per term of the active controller.
class metadata_lag {
 public:
  metadata_lag(duration timeout, raft_index committed) : timeout_(timeout), commits_{{{}, committed}} {}

  // `elapsed`: since the previous sample. Forgets brokers that are not listed.
  void sample(duration elapsed, raft_index committed, const std::map<broker_id, metadata_progress>& brokers);
  // False for a broker that has stopped responding.
  bool is_stale(broker_id id) const;
  // Whether the broker may be unfenced.
  bool is_caught_up(broker_id id, raft_index applied) const;

 private:
  struct commit_sample {
    duration at;
    raft_index index;
  };
  struct broker_state {
    metadata_progress last;
    duration stalled_for{};
    duration lagging_for{};
    bool is_stale = false;
  };

  duration lag_of(raft_index applied) const;
  bool is_recent(raft_index applied) const;
  void update(broker_state& state, const metadata_progress& progress, duration elapsed) const;

  duration timeout_;
  duration now_{};
  std::deque<commit_sample> commits_;  // never empty
  std::map<broker_id, broker_state> brokers_;
};

// Fences an active broker. If that would take a partition offline, marks it as shutting down instead: it then keeps
// only the leaderships that no other replica can take. Its next accepted heartbeat reverts either change.
std::vector<metadata::record> fence_stale_broker(const metadata::image& image, const broker_config& config,
                                                 broker_id id);

}  // namespace jackdaw::controller
