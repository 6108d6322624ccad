// What a node does before it ends in order: other nodes get the lead of its partitions and of the quorum, if there are
// any. All work goes on meanwhile.
//
//   begin --this broker leads no partition--> the quorum is handed over --another node leads, or too late--> done
#pragma once

#include "broker_lifecycle.hpp"
#include "context/shard_context.hpp"
#include "quorum.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class controlled_shutdown {
 public:
  controlled_shutdown(shard_context& control_shard, quorum& q, broker_lifecycle& lifecycle)
      : shard_(control_shard), quorum_(q), lifecycle_(lifecycle) {}
  controlled_shutdown(const controlled_shutdown&) = delete;
  controlled_shutdown& operator=(const controlled_shutdown&) = delete;
  ~controlled_shutdown() { shard_.timers.cancel(limit_); }

  // Called once. `done` runs when other nodes lead, or when that has taken too long.
  void begin(unique_function<void()> done);
  // Another node leads the quorum, or it has no leader.
  void leads_no_longer() { end(); }

 private:
  void hand_over_quorum(unique_function<void()> done);
  void end();

  shard_context& shard_;
  quorum& quorum_;
  broker_lifecycle& lifecycle_;
  unique_function<void()> done_;  // while the quorum is handed over
  timer_queue::handle limit_{};
};

}  // namespace jackdaw::broker
