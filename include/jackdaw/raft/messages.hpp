// The messages between raft nodes. Any message may be lost, delayed, doubled or overtaken.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/raft/types.hpp"

namespace jackdaw::raft {

struct vote_request {
  log_position last;
  // A question whether a vote would be granted: changes nothing at the receiver (9.6).
  bool pre_vote = false;
  // The leader asked the sender to take over, so that a live leader is no reason to refuse (3.10).
  bool transfer = false;
  // The id of the receiver's disk, as the candidate knows it (KIP-853); zero: it doesn't.
  uuid voter_directory{};
  bool operator==(const vote_request&) const noexcept = default;
};

struct vote_response {
  bool pre_vote = false;
  bool granted = false;
  // Whether the sender has no entries and no leader, as in a new cluster; nothing: an older program doesn't say.
  std::optional<bool> is_new{};
  bool operator==(const vote_response&) const noexcept = default;
};

// How the leader replicates to a node (partial_copies.hpp).
enum class copy_request : std::uint8_t {
  full,
  become_partial,  // the entries are still whole
  partial,         // the entries may lack records
};

// What a node has, and what it accepts.
enum class copy_state : std::uint8_t {
  unknown,        // it has not responded yet, or runs 0.2.0 or earlier
  full,           // and must stay so
  optional_full,  // it would also accept a partial copy
  partial,
  partial_needs_full,
};
constexpr bool is_partial(copy_state s) noexcept {
  return s == copy_state::partial || s == copy_state::partial_needs_full;
}

// With no entries it is a heartbeat.
struct append_request {
  log_position previous;  // of the entry before the first one here
  raft_index commit;
  std::vector<entry> entries;
  // As in a vote_request; only while the leader doesn't know where the logs part.
  uuid voter_directory{};
  raft_index last{};  // the leader's last entry; 0: it doesn't say
  uuid log{};         // voter_set::log at the leader, with the same requests as voter_directory
  copy_request copy = copy_request::full;
};

struct append_response {
  // Accepted: all entries up to `match` equal the leader's and are durable at the sender.
  bool accepted = false;
  raft_index match;
  // Refused: the request's previous.index, and where the leader should try next: the sender's last entry at or
  // before it that can match (its term is at most the request's previous.term).
  raft_index refused;
  log_position hint;
  // Accepted: the sender has all entries up to here, durable or not. So the leader can tell a node with a full disk
  // what is committed.
  raft_index received{};
  copy_state copy = copy_state::unknown;
  bool operator==(const append_response&) const noexcept = default;
};

// A piece of the leader's snapshot, to a follower whose next entry the leader no longer has (chapter 5).
struct snapshot_request {
  snapshot_info snapshot;
  std::uint64_t at_byte = 0;
  std::vector<std::byte> bytes;
  bool last = false;
};

struct snapshot_response {
  log_position position;
  std::uint64_t next_byte = 0;  // where the sender of the response goes on
  bool installed = false;
  bool operator==(const snapshot_response&) const noexcept = default;
};

// "Start an election now" (3.10).
struct timeout_now {
  bool operator==(const timeout_now&) const noexcept = default;
};

// From a node outside the set of voters: "send me the log". Repeated until the leader does.
struct observe_request {
  log_position last;
  uuid directory{};  // the sender's own disk; zero: it doesn't say
  bool operator==(const observe_request&) const noexcept = default;
};

// To an observer, from a voter that isn't the leader.
struct observe_response {
  broker_id leader;  // -1: unknown
  bool operator==(const observe_response&) const noexcept = default;
};

using message_body = std::variant<vote_request, vote_response, append_request, append_response, snapshot_request,
                                  snapshot_response, timeout_now, observe_request, observe_response>;

struct message {
  broker_id from;
  broker_id to;
  // The sender's term; in a pre-vote the term that would be voted in (and that a granting response repeats).
  raft_term term;
  message_body body;
  uuid directory{};  // the sender's disk; zero: it doesn't say
  // From the latest voter set of a leader whose log has been recovered; otherwise empty.
  uuid log{};
  std::vector<log_fork> forks{};
  // In append and snapshot requests: the end of the leader's term history. Empty if unknown.
  std::vector<term_identity> terms{};
  // In an append request: the leader's monotonic clock. In a response: the latest such time that the sender has
  // received in this term (6.4). Absent from the messages of 0.2.0 and earlier.
  std::optional<time_point> leader_time{};
};

// The id of the sender's disk; zero: it doesn't say.
const uuid& disk_of(const message& m) noexcept;

}  // namespace jackdaw::raft
