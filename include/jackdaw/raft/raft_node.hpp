// Raft as a pure stepper: events go in by the methods that take `now`, effects come out by take().
//
//   observer --(voters say so)--> follower --timeout--> pre_candidate --majority--> candidate --majority--> leader
//   first voters that don't know each other's disks: see first_election.cpp
//   any of the last three --higher term, or a leader of the same term--> follower
//   leader --no majority heard for an election timeout--> follower
//   leader --removed, and all its entries are committed and handed out--> observer
//   the only voter goes from follower to leader in one step, without waiting
//
// After every event: call take() while has_ready(), and perform each ready in this order:
//   1. write what its first part holds (hard state, reset, truncation, entries), in the order of the fields and after
//      everything of earlier readies. Syncing may come later and cover many readies at once; when all up to a
//      persist_id is on disk, call persisted(persist_id).
//   2. send `messages`. They may leave before the writes are done: whatever must not leave before something is durable
//      (votes, terms, acknowledgements) the node itself holds back until persisted().
//   3. apply `committed`, in order, each exactly once.
// Call tick() when wake_at() has come. Nothing here blocks except log_reader, which is asked only for entries that have
// left memory: to bring up a follower that lags far behind, and to replay the log at start.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "jackdaw/base/random.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/raft/config.hpp"
#include "jackdaw/raft/log_reader.hpp"
#include "jackdaw/raft/log_view.hpp"
#include "jackdaw/raft/membership.hpp"
#include "jackdaw/raft/messages.hpp"
#include "jackdaw/raft/partial_copies.hpp"
#include "jackdaw/raft/progress.hpp"
#include "jackdaw/raft/ready.hpp"
#include "jackdaw/raft/types.hpp"
#include "jackdaw/raft/vote_tally.hpp"

namespace jackdaw::raft {

// What a node finds on its disk. With an empty disk: `snapshot.voters` is the first set of voters, the same at all
// voters; the first leader writes it into the log. An observer needn't know the voters: its set may be empty.
struct restored_state {
  raft::hard_state hard_state;
  snapshot_info snapshot;
  restored_log log;
  // False: the state was read, but may not be on the disk for sure. It is once persisted(1) was called.
  bool is_synced = true;
  raft_index committed{};  // a lower bound on the commit index; at most the last entry
};

// What a voter has last said when it was asked for its vote.
struct voter_word {
  uuid directory;  // its disk
  raft_term term;
  bool is_new = false;  // as in a vote_response
  time_point heard{};
};

// An incoming snapshot.
struct incoming_snapshot {
  snapshot_info snapshot;
  std::uint64_t handed_out = 0;  // bytes given to the shell
  std::uint64_t written = 0;     // and those that it has written
  bool complete = false;         // all handed out: only its installation may change state now
};
// While a snapshot is being installed, the state machine gets no entries.
inline bool is_installing(const std::optional<incoming_snapshot>& incoming) noexcept {
  return incoming && incoming->complete;
}

// What is being written. `last` is the end of the log once it is durable, as far as it wasn't truncated since.
struct write_in_flight {
  std::uint64_t id = 0;
  raft_index last;
  time_point started;
};

// Messages that wait for a hard state to be durable, in order.
struct held_message {
  std::uint64_t after = 0;
  message m;
};

struct pending_writes {
  std::deque<write_in_flight> in_flight;
  std::uint64_t last_id = 0;
  std::uint64_t durable_id = 0;
  std::uint64_t hard_state_id = 0;  // the one with the newest hard state; the next one if it isn't taken yet
  std::uint64_t vote_id = 0;        // the same, ignoring changes of the log ID, on which no message depends
  std::uint64_t partial_id = 0;     // the one that sets hard_state::is_partial
  duration latency{};               // of the last write
  std::deque<held_message> held;

  void set_partial(hard_state& state, bool is_partial) noexcept {
    if (std::exchange(state.is_partial, is_partial) != is_partial) partial_id = hard_state_id = last_id + 1;
  }
  bool is_vote_durable() const noexcept { return vote_id <= durable_id; }
  // A follower may have to finish one sync before it can start the one with the last entries.
  duration catch_up_time() const noexcept { return 2 * latency; }
};

class raft_node {
 public:
  // `reader` outlives the node. `random` gives the jitter of elections.
  raft_node(const raft_config& config, restored_state state, log_reader& reader, random_source random, time_point now);

  // ---- events
  void step(const message& m, time_point now);
  void tick(time_point now);
  // Everything that readies up to this persist_id asked to write is durable.
  void persisted(std::uint64_t persist_id, time_point now);
  // The transport knows that a node is gone (connection reset and port refused), a hint that saves waiting; or that it
  // is there again, the same process or another one.
  void peer_changed(broker_id id, bool is_up, time_point now);
  // Appends one entry for each payload, all or none, and returns the last one's position: it is committed when
  // `committed` shows an entry with this index and this term. errc::not_leader: this node isn't the leader, or is
  // handing leadership over.
  result<log_position> propose(std::vector<payload_ptr> payloads, time_point now);
  // One change at a time (4.1). errc::busy: another change, or the first entry of this term, isn't committed yet, or
  // the node isn't caught up (it must follow as an observer first).
  result<log_position> add_voter(const voter& v, time_point now);
  // Changes a voter's address, or sets its directory if it was unknown. With another directory the node isn't the same
  // voter (KIP-853): the old one is removed, its place stays vacant, and add_voter() fills it.
  result<log_position> update_voter(const voter& v, time_point now);
  result<log_position> remove_voter(broker_id id, time_point now);
  // Hands leadership to `target`, or to the most caught-up follower when it is -1. Proposals are refused meanwhile;
  // given up after an election timeout plus the time of two syncs.
  result<void> transfer_leadership(broker_id target, time_point now);
  // Leads without an election, with the voters and log ID of `next`, in a term above `highest_term`. Only for a quorum
  // that is permanently lost, on the node with the most recent log. errc::already_exists: there is a leader.
  result<void> recover(voter_set next, raft_term highest_term, time_point now);
  // Leadership checks (6.4). Messages sent from now on carry at least the returned time, and earlier ones less, so this
  // node led after the call once a majority has echoed it (has_led_since).
  time_point mark_time(time_point now) noexcept { return lead_.time = std::max(now, lead_.time + duration(1)); }
  // Sends the voters a heartbeat immediately.
  void request_echoes() noexcept { sends_due_ = lead_.wants_echoes = true; }
  // The shell has a durable snapshot of the state after entry `index`, which was in `committed`. Of the older ones it
  // keeps those that followers() are being sent. No follower makes it keep entries before `first_retainable`.
  void snapshot_taken(raft_index index, raft_index first_retainable, time_point now);
  void snapshot_piece_written(const log_position& position, std::uint64_t next_byte, time_point now);
  void snapshot_installed(const snapshot_info& snapshot, time_point now);
  // The snapshot can't be used (bad bytes, full disk): it is received again. Followers that it is sent to get the
  // newest one instead.
  void snapshot_refused(const log_position& position, time_point now);

  // ---- effects
  bool has_ready() const;
  ready take();
  time_point wake_at() const noexcept;
  // The message for a ready::snapshot_send; `last` when the snapshot ends after `bytes`.
  message snapshot_piece(const ready::snapshot_send& send, std::vector<std::byte> bytes, bool last) const;

  // ---- the current state
  node_role role() const noexcept { return role_; }
  raft_term term() const noexcept { return hard_state_.term; }
  broker_id leader() const noexcept { return leader_; }
  bool is_leader() const noexcept { return role_ == node_role::leader; }
  raft_index commit_index() const noexcept { return commit_; }
  raft_index last_index() const noexcept { return log_.last_index(); }
  raft_index durable_index() const noexcept { return durable_; }
  const log_view& log() const noexcept { return log_; }
  const snapshot_info& snapshot() const noexcept { return snapshot_; }
  // voter_set::log of the log that this node follows; zero: not known.
  const uuid& log_id() const noexcept { return hard_state_.log; }
  const voter_set& voters() const noexcept { return membership_.current(); }
  // The voters according to the log up to `index`, which is at or after the snapshot.
  const voter_set& voters_at(raft_index index) const noexcept { return membership_.at(index); }
  // True once a leader has committed an entry of its own term: then no more entries of earlier terms can be committed,
  // so the state that it decides on is complete (6.4).
  bool has_committed_in_term() const noexcept { return is_leader() && commit_ >= lead_.term_start; }
  // On the leader: the progress of each other voter and each observer (DescribeQuorum). Empty elsewhere.
  const std::map<broker_id, progress>& followers() const noexcept { return lead_.followers; }
  // Followers and observers: what the leader had committed when it last sent something is committed here, too.
  bool has_caught_up() const noexcept { return leader_ != broker_id{} && commit_ >= follow_.leader_commit; }
  // What each other voter said last, while this node knew no leader.
  const std::map<broker_id, voter_word>& words() const noexcept { return words_; }
  // Whether this node has a partial copy. Entries that lack records are handed out only while this is true.
  bool is_partial() const noexcept { return hard_state_.is_partial && writes_.partial_id <= writes_.durable_id; }
  bool is_transferring() const noexcept { return lead_.transfer.has_value(); }
  // The leader isn't in the committed set of voters any more. It still takes proposals, and leads until all entries are
  // committed and were taken, so that whoever waits for one hears of it here; an election timeout at most.
  bool is_leaving() const noexcept { return is_leader() && !is_voter() && commit_ >= membership_.since(); }
  // On the leader: the other voters that are alive and have all committed entries are a majority without it.
  bool can_be_spared() const;

  // Invariants; for tests, after every step.
  void check() const;

 private:
  // election.cpp
  void become_follower(raft_term term, broker_id leader);
  void become_leader();
  void start_election(bool pre_vote, bool transfer);
  void count_vote(broker_id from, bool granted, bool pre_vote);
  void on_election_timeout();
  bool may_be_needed() const noexcept;
  void on(const message& m, const vote_request& request);
  void on(const message& m, const vote_response& response);
  void on(const message& m, const timeout_now&);
  bool hears_leader() const;
  void restart_election_timer();
  bool is_asked(const vote_request& request) const noexcept;
  // first_election.cpp
  bool is_blank() const noexcept;
  bool is_new() const noexcept;
  bool needs_all_votes() const noexcept;
  void ask_for_words();
  void note_word(const message& m);
  // append_follower.cpp
  bool follow(const message& m);
  void on(const message& m, const append_request& request);
  bool accept_entries(const append_request& request);
  void truncate_from(raft_index index);
  void append(const entry& e, const voter_set* voters);
  void acknowledge();
  // append_leader.cpp
  void on(const message& m, const append_response& response);
  void on_accepted(progress& p, raft_index match, raft_index received);
  log_position append_own(entry_kind kind, payload_ptr payload, const voter_set* voters = nullptr);
  void send_appends();
  bool send_entries(broker_id to, progress& p, std::size_t bytes_max);
  void send_empty(broker_id to, progress& p);
  void heartbeat();
  void advance_commit();
  // snapshot_transfer.cpp
  void on(const message& m, const snapshot_request& request);
  void on(const message& m, const snapshot_response& response);
  void start_snapshot(broker_id to, progress& p);
  // membership_changes.cpp
  void on(const message& m, const observe_request& request);
  void on(const message& m, const observe_response& response);
  result<void> may_change_voters() const;
  log_position change_voters(voter_set voters);
  void voters_changed();
  void leave();
  void try_transfer();
  void look_for_leader(broker_id ask);
  // recovery.cpp
  bool admit_across_forks(const message& m);
  // raft_node.cpp
  bool admit(const message& m);
  void send(broker_id to, raft_term term, message_body body);
  void send(broker_id to, message_body body) { send(to, hard_state_.term, std::move(body)); }
  void set_hard_state(const raft::hard_state& state);
  void set_commit(raft_index index);
  bool is_voter() const noexcept {
    const voter* self = voters().find(config_.self);
    if (self == nullptr) return false;
    return self->directory.is_zero() ? !hard_state_.is_replaced && !is_blank()
                                     : voters().names(config_.self, config_.directory);
  }
  void take_committed();
  void take_writes();

  raft_config config_;
  random_source random_;
  time_point now_;  // of the last event
  raft::hard_state hard_state_;
  node_role role_ = node_role::follower;
  broker_id leader_;
  log_view log_;
  membership membership_;
  snapshot_info snapshot_;
  raft_index commit_;
  raft_index handed_out_;  // the last entry given to the state machine
  raft_index durable_;
  bool failed_ = false;

  struct {
    // Followers and candidates: when to start an election. Observers: when to ask for the log again.
    time_point election_due{};
    time_point leader_heard{};  // leaders: when they were elected
    time_point log_begins{};    // without entries: until then the other voters are asked whether there are any
  } times_;
  doubtful_leaders doubtful_;

  // Followers and observers.
  struct {
    // The log is known to equal that of this term's leader up to here.
    raft_index matched;
    // What the leader said last that it had committed.
    raft_index leader_commit = raft_index{std::numeric_limits<std::int64_t>::max()};
    std::size_t ask_next = 0;               // observers: the next node to ask
    std::optional<time_point> leader_time;  // the latest from this term's leader
  } follow_;

  vote_tally tally_;
  std::map<broker_id, voter_word> words_;  // of other voters

  // Leaders.
  struct transfer_state {
    broker_id target;  // -1: this node is leaving
    time_point give_up;
    bool told = false;
  };
  struct {
    time_point heartbeat_due{};
    std::map<broker_id, progress> followers;
    std::optional<transfer_state> transfer;
    raft_index term_start;  // the first entry of the own term
    time_point time{};      // for message::leader_time; never decreases
    bool wants_echoes = false;
    copy_planner copies;
  } lead_;

  std::optional<incoming_snapshot> incoming_;

  // Effects not yet taken.
  ready out_;
  bool sends_due_ = false;
  raft::leadership told_leadership_;

  pending_writes writes_;
};

// Whether the node leads, and a majority of the voters has acknowledged that since mark_time() returned `mark`.
bool has_led_since(const raft_node& n, time_point mark) noexcept;

// The ID of the log as of its last entry, committed or not; zero if unknown.
uuid latest_log_id(const raft_node& n) noexcept;

}  // namespace jackdaw::raft
