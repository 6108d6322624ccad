// The effects that raft_node::take() returns. raft_node.hpp explains the order in which to perform them.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/raft/messages.hpp"

namespace jackdaw::raft {

struct leadership {
  node_role role = node_role::follower;
  raft_term term;
  broker_id leader;  // -1: not known
  bool operator==(const leadership&) const noexcept = default;
};

struct ready {
  // 1. To disk. 0: nothing to write.
  std::uint64_t persist_id = 0;
  std::optional<raft::hard_state> hard_state;
  // The log is replaced by an installed snapshot: remove all entries, the next one is reset_log->index + 1.
  std::optional<log_position> reset_log;
  std::optional<raft_index> truncate_from;  // remove this entry and all after it
  std::vector<entry> append;

  // 2. To the network.
  std::vector<message> messages;

  // 3. To the state machine. `leadership` is set when role, term or leader changed since the last ready, which was
  // before the entries here were committed. An entry that this node proposed in an earlier term and that is not
  // committed yet may still be, under the next leader, or may vanish.
  std::optional<raft::leadership> leadership;
  std::vector<entry> committed;

  // Whenever convenient, but not before the writes of this and earlier readies: entries before this one are no longer
  // needed.
  std::optional<raft_index> drop_before;
  // Read the piece of the snapshot at `at_byte` and send the message that snapshot_piece() makes of it.
  struct snapshot_send {
    broker_id to;
    snapshot_info snapshot;
    std::uint64_t at_byte = 0;
  };
  std::vector<snapshot_send> snapshot_sends;
  // Write pieces of an incoming snapshot; at_byte 0 starts anew. Then call snapshot_piece_written(); after the last
  // one make the snapshot durable and the state machine's state, and call snapshot_installed(). Nothing is committed
  // between the last piece and that call.
  std::vector<snapshot_request> snapshot_pieces;

  // This node leads another log, or one that has lost entries. Its messages are dropped.
  std::optional<broker_id> stranger;

  // The log could not be read; the node can't go on.
  std::optional<error> failure;
};

}  // namespace jackdaw::raft
