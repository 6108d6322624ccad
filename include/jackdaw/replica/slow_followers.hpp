// Decides which followers are much slower than a leader's other replicas, from their acknowledgements on all of the
// leader's partitions. Pure; one per broker.
//
//   healthy --its acknowledgements were late or missing for the timeout--> slow --none was, for the probation-->
//   healthy
//
// A false alarm is worse than a stall, so each of these makes a wait acceptable:
//   - The follower has acknowledged another partition promptly. The fault is then not the broker's.
//   - The follower's distance can explain the wait. It counts as distant until its best response time is known.
//   - The other followers or the leader's own disk have recently been slow too, or there is no other follower.
//   - The follower is writing at a high rate. At full throughput, the whole queue forms at the slowest replica.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::replica {

// One replica's acknowledgements on one shard, since that shard's previous summary. The leader's are its fsyncs.
struct ack_summary {
  broker_id replica;
  std::optional<duration> fastest{};  // from the append to its acknowledgement
  duration slowest{};
  duration silence{};    // for which the replica has owed an acknowledgement without making progress
  bool is_busy = false;  // it has reported a high write rate
};

class slow_followers {
 public:
  // Added to the limit that follows from the measurements. Above TCP's minimum retransmission timeout.
  static constexpr duration delay_allowed = std::chrono::milliseconds(250);
  // Doubles with each relapse.
  static constexpr duration probation_min = std::chrono::seconds(10);
  static constexpr duration probation_max = 32 * probation_min;
  // A follower that stays healthy for this long starts at probation_min again.
  static constexpr duration relapse_period = std::chrono::minutes(10);

  struct evidence {
    broker_id follower;
    duration delay{};        // the longest wait for it since it became slow
    duration other_delay{};  // the recent peak of the other replicas at that time
    time_point since{};
  };

  explicit slow_followers(broker_id leader) : leader_(leader) {}

  // Summaries that one shard made at `at`. `timeout` is the accumulated delay after which a follower is slow.
  void add(const std::vector<ack_summary>& summaries, time_point at, duration timeout);
  void end_probations(time_point now);
  // The broker has restarted or stopped. Only the length of its next probation is kept.
  void forget(broker_id follower, time_point now);

  // In ascending order of IDs.
  std::vector<evidence> slow() const;
  // Whether one of these is still late, and not only on probation.
  bool is_late(broker_id follower, time_point now) const;

 private:
  struct replica_state {
    std::optional<duration> best{};
    duration peak{};  // decays from `active_at` on
    time_point active_at = time_point::min();
    time_point excused_until = time_point::min();  // no wait before this counts
    // The time spent in unacceptable waits, minus the time between them.
    duration lateness{};
    time_point counted_until = time_point::min();
    std::optional<evidence> verdict{};
    time_point late_at{};
    duration probation = probation_min;
    time_point recovered_at = time_point::min();

    duration peak_at(time_point now) const noexcept;
  };

  std::optional<duration> delay_of_others(broker_id follower, time_point since, time_point now) const;
  duration round_trip(duration best) const;
  void evaluate(const ack_summary& summary, time_point at, duration timeout);

  broker_id leader_;
  std::map<broker_id, replica_state> replicas_;
};

}  // namespace jackdaw::replica
