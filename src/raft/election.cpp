// Leader election: chapter 3.4, with the pre-vote of 9.6 and the loyalty to a live leader of 4.2.3.
#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/raft/raft_node.hpp"
#include "turns.hpp"

namespace jackdaw::raft {

void raft_node::restart_election_timer() {
  const bool runs = role_ == node_role::candidate || role_ == node_role::pre_candidate;
  // Candidates keep splitting the vote until their jitter exceeds the latency between them.
  const int backoff = role_ == node_role::candidate ? 1 << std::min(tally_.retries, 4) : 1;
  const duration base = runs ? config_.candidate_timeout * backoff : config_.election_timeout;
  const duration jitter = runs ? base : base * (1 << std::min(tally_.retries, 3));
  times_.election_due = now_ + base + duration(random_.below(static_cast<std::uint64_t>(jitter.count()) + 1));
}

bool raft_node::hears_leader() const {
  if (is_leader()) return true;
  const bool is_gone = doubtful_.dead.is_of(hard_state_.term, now_);
  return leader_ != broker_id{} && !is_gone && now_ < times_.leader_heard + config_.election_timeout;
}

void raft_node::become_follower(raft_term term, broker_id leader) {
  JD_ASSERT(term >= hard_state_.term, term.value(), hard_state_.term.value());
  if (term > hard_state_.term) {
    set_hard_state({term, broker_id{}});
    // A snapshot that is being installed stays: its state is committed, whichever node leads.
    if (!is_installing(incoming_)) incoming_.reset();
  }
  role_ = is_voter() ? node_role::follower : node_role::observer;
  leader_ = leader;
  if (leader != broker_id{}) times_.leader_heard = now_;
  follow_.matched = raft_index{0};
  follow_.leader_time.reset();
  tally_ = {};
  lead_.followers.clear();
  lead_.transfer.reset();
  restart_election_timer();
  // An observer isn't told who leads: it asks.
  if (role_ == node_role::observer && leader == broker_id{})
    times_.election_due = now_ + config_.heartbeat_interval / 4;
}

void raft_node::become_leader() {
  JD_ASSERT(tally_.votes && hard_state_.voted_for == config_.self, name_of(role_), hard_state_.term.value(),
            hard_state_.voted_for.value());
  JD_ASSERT(!is_installing(incoming_), hard_state_.term.value());
  role_ = node_role::leader;
  leader_ = config_.self;
  times_.leader_heard = now_;
  tally_ = {};
  incoming_.reset();
  lead_.followers.clear();
  for (const voter& v : voters().voters) {
    if (v.id == config_.self) continue;
    progress& p = lead_.followers[v.id];
    p.become_probe(log_.last_index() + 1);
    p.heard = now_;
    p.directory = v.directory;
  }
  lead_.heartbeat_due = now_ + config_.heartbeat_interval;
  // Entries of older terms are committed only together with one of this term (3.6.2). The first set of voters is in no
  // log yet, and followers and observers must learn it from the log: the same set again changes no majority. Only then
  // the log gets its id: an older program drops that, and another one in its place would make strangers of neighbours.
  const bool is_announced = membership_.since() != raft_index{0};
  voter_set first_set = voters();
  // Either entry contains random bytes, which identify this term in the term history.
  const uuid unique{random_.next(), random_.next()};
  if (!is_announced) first_set.log = unique;
  const auto first = is_announced ? append_own(entry_kind::no_op, make_payload(as_bytes(to_string(unique))))
                                  : change_voters(std::move(first_set));
  lead_.term_start = first.index;
}

void raft_node::on_election_timeout() {
  if (!hears_leader()) leader_ = broker_id{};
  const bool has_lost_vote = !is_voter() && voters().contains(config_.self);
  if (needs_all_votes() || has_lost_vote) return ask_for_words();
  if (is_voter() && log_.last_index() == raft_index{0} && now_ < times_.log_begins) {
    // The first voters come from the settings, which may name a node of a cluster that has a log and other voters.
    for (const voter& v : voters().voters) {
      if (v.id != config_.self) send(v.id, observe_request{log_.last(), config_.directory});
    }
    times_.election_due = std::min(times_.log_begins, now_ + config_.heartbeat_interval);
    return;
  }
  if (is_voter()) {
    // Requests would wait for the disk, and then compete with the election that this node is still voting in.
    if (voters().size() > 1 && !writes_.is_vote_durable()) {
      if (!doubtful_.dead.is_of(hard_state_.term, now_)) return restart_election_timer();
      // That election is over, and its winner has crashed.
      times_.election_due = now_ + wait_for_turn(voters(), doubtful_.dead.id, config_, random_);
      return;
    }
    start_election(voters().size() > 1, false);
    return;
  }
  look_for_leader(broker_id{});
  const bool has_waited = now_ >= std::max(times_.leader_heard + config_.election_timeout, times_.log_begins);
  if (!hears_leader() && has_waited && may_be_needed()) start_election(true, false);
}

// The other voters may lack the entry that removed this one, and be no majority of the set that they know. They vote
// for this node, whose log is longer, and its own vote doesn't count (4.2.2).
bool raft_node::may_be_needed() const noexcept {
  if (voters().contains(config_.self) || membership_.since() <= commit_) return false;
  const auto* removed = membership_.at(membership_.since() - 1).find(config_.self);
  return removed != nullptr &&
         (removed->directory.is_zero() ? !hard_state_.is_replaced : removed->directory == config_.directory);
}

void raft_node::start_election(bool pre_vote, bool transfer) {
  JD_ASSERT((is_voter() || may_be_needed()) && !is_leader(), name_of(role_));
  if (is_installing(incoming_) || hard_state_.is_partial) {
    // The state machine is being replaced, or lacks records; there is nothing to lead yet.
    restart_election_timer();
    return;
  }
  leader_ = broker_id{};
  follow_.matched = raft_index{0};
  role_ = pre_vote ? node_role::pre_candidate : node_role::candidate;
  if (!pre_vote && tally_.votes) ++tally_.retries;
  if (!pre_vote) set_hard_state({hard_state_.term + 1, config_.self});
  restart_election_timer();
  tally_.pre_votes.clear();
  if (!pre_vote) tally_.votes.emplace();
  const raft_term term = pre_vote ? hard_state_.term + 1 : hard_state_.term;
  for (const voter& v : voters().voters) {
    if (v.id != config_.self) send(v.id, term, vote_request{log_.last(), pre_vote, transfer, v.directory});
  }
  count_vote(config_.self, true, pre_vote);
}

void raft_node::count_vote(broker_id from, bool granted, bool pre_vote) {
  JD_ASSERT(pre_vote ? role_ == node_role::pre_candidate : tally_.votes.has_value(), name_of(role_), from.value());
  if (!voters().contains(from)) return;
  auto& votes = pre_vote ? tally_.pre_votes : *tally_.votes;
  votes[from] = granted;
  std::size_t yes = 0;
  for (const auto& [id, vote] : votes) yes += vote ? 1 : 0;
  if (yes >= (needs_all_votes() ? voters().size() : voters().majority())) {
    if (pre_vote) {
      start_election(false, false);
    } else {
      become_leader();
    }
  } else if (votes.size() - yes >= voters().majority()) {
    // The voters that refuse may not have noticed yet that the leader is gone.
    const bool is_gone = doubtful_.dead.is_of(hard_state_.term, now_) && pre_vote;
    const int retries = tally_.retries + (pre_vote ? 0 : 1);
    become_follower(hard_state_.term, broker_id{});
    // If every voter was a candidate, they all get here at the same time.
    tally_.retries = retries;
    if (retries != 0) restart_election_timer();
    if (!is_gone) return;
    times_.election_due =
        now_ + config_.heartbeat_interval / 4 + wait_for_turn(voters(), broker_id{}, config_, random_);
  }
}

namespace {

bool is_up_to_date(const log_position& last, const log_position& own) {
  return last.term > own.term || (last.term == own.term && last.index >= own.index);
}

}  // namespace

// A node that lost its disk doesn't know its votes and acknowledgements any more, so it mustn't vote for its old disk
// (KIP-853).
bool raft_node::is_asked(const vote_request& request) const noexcept {
  return request.voter_directory.is_zero() || config_.directory.is_zero()
             ? is_voter() || !voters().contains(config_.self)
             : request.voter_directory == config_.directory;
}

void raft_node::on(const message& m, const vote_request& request) {
  const bool may_vote = is_asked(request);
  // An answer of a term that is over is no vote against the candidate either. If this node's term is newer, the
  // candidate learns it and may ask again.
  const raft_term refusal = may_vote ? hard_state_.term : raft_term{0};
  if (request.pre_vote) {
    // The grant would leave together with this node's vote, and depose the leader that the vote elects.
    const bool is_voting = hard_state_.voted_for != broker_id{} && !writes_.is_vote_durable();
    const bool granted = may_vote && !is_voting && m.term > hard_state_.term && !hears_leader() &&
                         is_up_to_date(request.last, log_.last());
    send(m.from, granted ? m.term : refusal, vote_response{true, granted, is_new()});
    // The candidate was removed while it was away, or came back with another disk, and doesn't know it: the log will
    // tell it.
    if (!granted && !voters().names(m.from, m.directory) && hears_leader())
      on(m, observe_request{request.last, m.directory});
    return;
  }
  const bool free = hard_state_.voted_for == m.from || (hard_state_.voted_for == broker_id{} && leader_ == broker_id{});
  const bool granted = may_vote && free && is_up_to_date(request.last, log_.last());
  if (granted) {
    if (hard_state_.voted_for != m.from) set_hard_state({hard_state_.term, m.from});
    restart_election_timer();
  }
  send(m.from, granted ? hard_state_.term : refusal, vote_response{false, granted});
}

void raft_node::on(const message& m, const vote_response& response) {
  if (!voters().names(m.from, m.directory)) return;
  if (response.pre_vote) {
    const raft_term expected = response.granted ? hard_state_.term + 1 : hard_state_.term;
    if (role_ == node_role::pre_candidate && m.term == expected) count_vote(m.from, response.granted, true);
  } else if (tally_.votes) {
    count_vote(m.from, response.granted, false);
  }
}

void raft_node::on(const message&, const timeout_now&) {
  if (role_ != node_role::follower) return;
  start_election(false, true);
}

}  // namespace jackdaw::raft
