// Why no node leads the metadata log, where no election can change that: a new cluster lacks some of its first voters,
// or too many voters are down or have lost their disks. Says what an operator can do.
#pragma once

#include <optional>
#include <string>

#include "jackdaw/base/say_once.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/raft/raft_node.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class missing_votes {
 public:
  // Called every few hundred milliseconds while node `self` knows no leader. A warning for the log; nothing: elections
  // may still go on, or it was said before.
  std::optional<std::string> look(broker_id self, const raft::raft_node& raft, time_point now);
  void found_leader() {
    since_.reset();
    reasons_.clear();
  }

 private:
  std::optional<time_point> since_;  // when there was no leader for the first time
  raft_term term_;
  say_once reasons_;
};

}  // namespace jackdaw::broker
