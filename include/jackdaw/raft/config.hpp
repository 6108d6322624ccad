// The settings of a raft_node.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "jackdaw/base/time.hpp"
#include "jackdaw/raft/types.hpp"

namespace jackdaw::raft {

struct raft_config {
  broker_id self;
  uuid directory;
  // A follower that hears nothing from a leader waits this long, and up to twice as long by chance.
  duration election_timeout = std::chrono::milliseconds(1000);
  // A candidate waits this long for votes, and up to twice as long by chance. It knows that there is no leader, so
  // after a split vote it tries again sooner.
  duration candidate_timeout = std::chrono::milliseconds(250);
  duration heartbeat_interval = std::chrono::milliseconds(100);
  std::size_t append_bytes_max = 1 << 20;     // entries in one append_request
  std::size_t appends_in_flight_max = 32;     // to one follower without an answer
  std::size_t committed_bytes_max = 1 << 20;  // entries in one ready
  std::size_t cache_bytes_max = 8 << 20;      // recent entries kept in memory once they are durable and applied
  // The most bytes of entries in memory that a follower's failing disk doesn't take: with more, the leader sends it no
  // others.
  std::size_t unwritten_bytes_max = 64 << 20;
  std::int64_t entries_behind_snapshot = 10000;  // kept for followers that are a little late
  std::int64_t voter_lag_max = 1000;             // a node becomes a voter only when at most so many entries behind

  // Partial copies (partial_copies.hpp). `reduce` returns a payload without the records that such a copy lacks.
  payload_ptr (*reduce)(const payload_ptr&) = nullptr;
  bool accepts_partial_copy = false;
  std::size_t full_observers = 2;                             // of those that would accept a partial copy
  duration full_observer_timeout = std::chrono::seconds(30);  // until a missing one is replaced
};

}  // namespace jackdaw::raft
