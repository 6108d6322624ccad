// What the owner of a followed partition asks its fetcher for.
#pragma once

#include <cstdint>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::broker {

// From which offset a follower fetches a partition, and what the leader learns of the follower's log.
struct fetch_position {
  leader_epoch epoch;  // the leader's
  offset from;         // this broker has all records before it
  leader_epoch last_fetched;
  offset log_start;
  // Matches responses to this fetch, and lets the leader order the positions. The owner keeps it if only `log_start`
  // or `stored_end` changes, or if the leader continues after the records before `from`.
  std::uint64_t fetch_id = 0;
  offset stored_end{INT64_MAX};  // the records from here to `from` are not on disk yet
  bool operator==(const fetch_position&) const noexcept = default;
};

// The replication quotas that must admit a fetch before it is sent.
struct fetch_quotas {
  bool follower = false;
  bool balancing = false;
  bool any() const noexcept { return follower || balancing; }
  auto operator<=>(const fetch_quotas&) const noexcept = default;
};

struct partition_fetch {
  fetch_position at;
  fetch_quotas quotas;
  bool operator==(const partition_fetch&) const noexcept = default;
};

}  // namespace jackdaw::broker
