// The time by which the cluster's state ages: committed offsets, transactional ids and delegation tokens expire by it.
// They are gone for good then, so the clock of the one node that decides isn't enough: it may be days off, and any node
// may become the active controller.
//
//   a majority of the nodes' clocks agree    this node's clock; if it is wrong, theirs
//   no majority agrees, or is known          the time goes on from the last agreement, and nothing expires
//   all other nodes are away                 the time goes on from the last agreement; without one nothing expires
//   there is no other node                   this node's clock
//
// Before the first agreement the latest clock counts, so that nothing is stored as older than it is. After a leap ahead
// nothing expires for an hour: all nodes may have one bad source of time.
//
// Records expire by this time too, but disks must not fill. They therefore go on expiring without an agreement: by the
// time of the last one, or else by the earliest clock.
//
// Clocks agree that differ by a minute at most. A node's clock has leapt when it isn't where it should be by the
// steady clock, or after a start by the newest entry of the metadata log. Clocks that are wrong after a start are
// usually corrected soon; and consumers of a node that was off for weeks get an hour to come back to their offsets.
//
// A core: clocks and the time come in.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "context/cluster_time.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

class cluster_clock {
 public:
  // This process has begun. `last_entry`: when the newest entry of its metadata log was written, by its own clock.
  void begin(std::optional<timestamp_ms> last_entry, now_t now);
  // Another node said what its clock shows. Returns whether that is news: compare() then, too.
  bool heard(broker_id node, timestamp_ms theirs, now_t now);
  // Compares the clocks, every few seconds. `others`: all nodes that vote or serve, but this one. `is_one_away`: a
  // registered broker doesn't serve.
  void compare(const std::set<broker_id>& others, bool is_one_away, now_t now);

  // What an operator is to be told: which clocks have differed from this node's for minutes. Says it once an hour, else
  // nothing.
  std::string complaint(now_t now);

  // Whether it is known what time it is.
  bool is_agreed() const noexcept { return is_agreed_; }
  // The time for records of groups and transactions: `own`, unless that is wrong.
  now_t read(now_t own) const noexcept;
  // Whether something may be removed because it is old by this time.
  bool may_expire(now_t now) const noexcept;
  // The time for the retention of records.
  cluster_time for_retention(now_t now) const noexcept;

 private:
  struct clock {
    std::int64_t ahead_ms = 0;  // of this node's steady clock
    time_point heard_at{};
  };
  void compare_with_past(now_t now);
  std::string troubles(now_t now) const;

  std::map<broker_id, clock> clocks_;
  std::optional<now_t> last_;              // when compare() or begin() ran last
  std::optional<std::int64_t> agreed_ms_;  // how far the time of the last agreement is ahead of the steady clock
  std::optional<std::int64_t> earliest_other_ms_;  // the same for the earliest other clock that was last known
  bool has_others_ = false;
  bool are_others_away_ = false;
  bool is_agreed_ = false;
  std::optional<time_point> leapt_at_;
  std::optional<time_point> complains_at_;  // while clocks differ
};

}  // namespace jackdaw::broker
