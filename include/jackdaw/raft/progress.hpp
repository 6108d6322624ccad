// What a leader knows of one follower or observer.
//
//   probe --accepted--> replicate --refused or silent--> probe
//   either --its next entry is no longer in the log--> snapshot --installed--> probe
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

#include "jackdaw/base/time.hpp"
#include "jackdaw/raft/messages.hpp"

namespace jackdaw::raft {

struct progress {
  enum class mode : std::uint8_t {
    probe,      // one message at a time, until it is known where the logs part
    replicate,  // entries are sent as they come, without waiting for answers
    snapshot,   // pieces of a snapshot, one at a time
  };

  bool voter = true;  // whether the node is a voter with this disk
  uuid directory{};   // its disk, as the node itself or the last set of voters with it said; zero: unknown
  mode state = mode::probe;
  raft_index match;     // the last entry known to be durable on the node
  raft_index received;  // the last entry that it has, durable or not; it applies them as soon as they are committed
  raft_index next{1};   // to be sent next
  raft_index commit_sent;
  bool probe_sent = false;           // in mode probe: an answer is outstanding
  std::deque<raft_index> in_flight;  // in mode replicate: the last index of each unanswered append
  // When the node last answered, and when it last had all entries of the leader (KIP-595's last caught-up time).
  time_point heard{};
  time_point caught_up{};
  time_point found_dead{};                // when the transport last said so
  time_point echoed = time_point::min();  // the latest message::leader_time in its responses

  copy_state copy = copy_state::unknown;  // from its latest response
  bool is_surplus = false;                // enough other observers have a full copy
  bool was_surplus = false;               // since its last snapshot, so it may be about to become partial
  // Until `upgrade_until`, the node gets no entries, because it waits for a snapshot that includes this entry.
  raft_index upgrade_from{};
  time_point upgrade_until{};
  int upgrade_attempts = 0;

  // In mode snapshot: the one that is sent. The shell keeps it until the transfer completes or is restarted, because
  // sending a large snapshot can take longer than the interval between snapshots.
  snapshot_info snapshot;
  std::uint64_t snapshot_byte = 0;  // the piece that is outstanding
  time_point snapshot_retry{};
  int snapshot_backoff = 1;     // election timeouts until a piece is sent again
  int snapshot_failures = 0;    // transfers that were restarted since the node last accepted entries
  bool is_catching_up = false;  // with the entries after a snapshot that it was sent

  static constexpr int snapshot_backoff_max = 8;

  bool awaits_upgrade() const noexcept { return upgrade_from > raft_index{0}; }
  // A node that answers nothing for so many election timeouts is gone: nothing is kept for it.
  bool is_gone(time_point now, duration election_timeout) const noexcept {
    constexpr int timeouts = 10;
    return heard + timeouts * election_timeout < now;
  }
  // Whether to send the outstanding piece again. Backs off, because on a slow link the piece is still in flight and
  // copies of it would delay the following ones.
  bool take_snapshot_retry(time_point now, duration election_timeout) noexcept {
    if (now < snapshot_retry) return false;
    snapshot_backoff = std::min(2 * snapshot_backoff, snapshot_backoff_max);
    snapshot_retry = now + snapshot_backoff * election_timeout;
    return true;
  }
  // Abandons the transfer. The first piece of `newest` is sent as a retry, which is later after each failure.
  void restart_snapshot(const snapshot_info& newest, time_point now, duration election_timeout) {
    constexpr int doublings_max = 4;
    const bool is_responding = snapshot_byte > 0;
    snapshot = newest;
    snapshot_byte = 0;
    if (is_responding) snapshot_retry = now + ((1 << snapshot_failures) - 1) * election_timeout;
    snapshot_failures = std::min(snapshot_failures + 1, doublings_max);
  }
  void become_probe(raft_index from) {
    state = mode::probe;
    next = from;
    probe_sent = false;
    in_flight.clear();
  }
  void become_replicate() {
    state = mode::replicate;
    // The entries after `match` may no longer be in the log, and a node with a slow disk needs no snapshot for them.
    next = std::max(match, received) + 1;
    snapshot_failures = 0;
    in_flight.clear();
  }
};

// The node that last said that it leads, in a term that is over or with fewer entries than are committed here: since
// when, and when for the last time.
struct overtaken_leader {
  broker_id id;
  time_point since{};
  time_point heard{};
};

// What a follower knows of a leader that the transport takes for dead. A process that is started again never leads a
// term that it led before, so messages from it in this term were sent before its death, or the alarm was false. The
// suspicion ends when the transport says so, or after a while.
struct dead_leader {
  broker_id id;
  raft_term term;
  time_point until{};

  bool is_of(raft_term now_led, time_point now) const noexcept {
    return id != broker_id{} && term == now_led && now < until;
  }
};

// Leaders that may be none.
struct doubtful_leaders {
  dead_leader dead;
  overtaken_leader overtaken;
};

}  // namespace jackdaw::raft
