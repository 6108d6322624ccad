// Confirms that this node still leads before it responds from its own state. Another node may have been elected, and
// may have changed that state, up to an election timeout before this one learns of it (Raft dissertation, 6.4).
#pragma once

#include <map>

#include "quorum/quorum.hpp"

namespace jackdaw::broker {

// Identifies the moment from which leadership must be confirmed.
struct leadership_ticket {
  raft_term term;
  time_point mark{};
  raft_index last;
};

// Shard 0's thread only. Exists while this node is the active controller.
class leadership_checks {
 public:
  // `q` outlives this.
  explicit leadership_checks(quorum& q) : quorum_(q) {}

  // Sends nothing: the entries of a request that writes confirm its ticket when they are committed.
  leadership_ticket begin();
  bool is_confirmed(const leadership_ticket& ticket) const;
  // `done` runs once, immediately or after a round trip to the voters; with an error if the leadership is lost first.
  void wait(const leadership_ticket& ticket, unique_function<void(result<void>)> done);
  // Call after Raft has processed messages.
  void complete_confirmed();
  void abandon(const error& why);

 private:
  struct waiter {
    leadership_ticket ticket;
    unique_function<void(result<void>)> done;
  };

  quorum& quorum_;
  std::multimap<time_point, waiter> waiting_;  // by mark, the order in which tickets are confirmed
};

}  // namespace jackdaw::broker
