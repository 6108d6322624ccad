// The nouns of the Raft paper (Ongaro, "Consensus: Bridging Theory and Practice"; chapter numbers below are its).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/ids.hpp"

namespace jackdaw::raft {

// A place in the log. {0, 0} is before the first entry, which has index 1.
struct log_position {
  raft_index index;
  raft_term term;
  constexpr bool operator==(const log_position&) const noexcept = default;
};

// Written once, then shared by the log, the messages to every follower and the state machine.
using payload_ptr = std::shared_ptr<const std::vector<std::byte>>;

enum class entry_kind : std::uint8_t {
  data = 0,    // a proposal's payload
  no_op = 1,   // a new leader's first entry (3.6.2); random payload (term_history.hpp)
  voters = 2,  // a new set of voters; the payload is encode(voter_set) of wire.hpp (4.1)
};

struct entry {
  raft_index index;
  raft_term term;
  entry_kind kind = entry_kind::data;
  payload_ptr payload;  // never null

  log_position position() const noexcept { return {index, term}; }
  bytes_view bytes() const noexcept { return {payload->data(), payload->size()}; }
  std::size_t size_bytes() const noexcept { return payload->size() + 32; }
};

payload_ptr make_payload(bytes_view bytes);
payload_ptr make_payload(std::vector<std::byte> bytes);

// The state that a node must never forget.
struct hard_state {
  raft_term term;
  broker_id voted_for;  // in `term`; -1: no vote yet
  // The disk has replaced another one, or may have: sets of voters without directories don't mean this node.
  bool is_replaced = false;
  // voter_set::log of the newest set that is committed.
  uuid log{};
  // Entries and snapshots may lack records that the leader's have (partial_copies.hpp).
  bool is_partial = false;
  bool operator==(const hard_state&) const noexcept = default;
};

struct voter {
  broker_id id;
  uuid directory;  // KIP-853: the disk that holds the log; zero when not known
  std::string host;
  std::uint16_t port = 0;
  bool operator==(const voter&) const noexcept = default;
};

// A quorum recovery continued the log with this ID after `last`, under a new ID.
struct log_fork {
  uuid log;
  log_position last;
  bool operator==(const log_fork&) const noexcept = default;
};

struct voter_set {
  std::vector<voter> voters;  // in the order of ids
  // Nodes that were voters until their disks were replaced, and are voters again as soon as they ask with the new disk.
  std::vector<broker_id> vacant{};
  // The id of the whole log, which its first leader has drawn: a cluster that began anew after all controllers had lost
  // their disks has another one. Zero: not known, since an older program began the log, or has written the set.
  uuid log{};
  std::vector<log_fork> forks{};  // oldest first

  const voter* find(broker_id id) const noexcept {
    const auto at = std::find_if(voters.begin(), voters.end(), [id](const voter& v) { return v.id == id; });
    return at == voters.end() ? nullptr : &*at;
  }
  bool contains(broker_id id) const noexcept { return find(id) != nullptr; }
  // Whether the node with this disk votes (KIP-853). Zero, here or there: not known, so that the id alone counts.
  bool names(broker_id id, const uuid& directory) const noexcept {
    const voter* v = find(id);
    return v != nullptr && (v->directory.is_zero() || directory.is_zero() || v->directory == directory);
  }
  bool is_vacant(broker_id id) const noexcept { return std::find(vacant.begin(), vacant.end(), id) != vacant.end(); }
  std::size_t size() const noexcept { return voters.size(); }
  std::size_t majority() const noexcept { return voters.size() / 2 + 1; }
  bool operator==(const voter_set&) const noexcept = default;
};

// The first entry of a term, and the CRC-32C of its payload.
struct term_identity {
  log_position first;
  std::uint32_t checksum = 0;
  bool operator==(const term_identity&) const noexcept = default;
};

// The state machine's state after the entry at `position`, and the voters at that point. The shell has the bytes.
struct snapshot_info {
  log_position position;
  voter_set voters;
  std::vector<term_identity> terms{};  // the term history up to `position`
  bool operator==(const snapshot_info&) const noexcept = default;
};

enum class node_role : std::uint8_t { observer, follower, pre_candidate, candidate, leader };
const char* name_of(node_role role) noexcept;

}  // namespace jackdaw::raft
