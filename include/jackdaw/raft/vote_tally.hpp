// The responses of voters to a candidate: granted or rejected.
#pragma once

#include <map>
#include <optional>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::raft {

struct vote_tally {
  std::map<broker_id, bool> pre_votes;
  // Set while this node can still win the current term. That outlasts its timeout: a vote needs several fsyncs and a
  // round trip, and stays valid however late it arrives.
  std::optional<std::map<broker_id, bool>> votes;
  int retries = 0;  // elections in a row that this node has not won
};

}  // namespace jackdaw::raft
