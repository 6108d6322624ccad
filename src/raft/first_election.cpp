// The first election of voters that the settings name. None of them can tell whether the cluster is new or only its own
// disk is. So they ask each other, and as long as one has entries, or doesn't answer, no new log begins beside an old
// one.
#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/raft/raft_node.hpp"

namespace jackdaw::raft {

bool raft_node::is_blank() const noexcept {
  const voter* self = voters().find(config_.self);
  return self != nullptr && self->directory.is_zero() && voters().size() > 1 && hard_state_.term == raft_term{0} &&
         !hard_state_.is_replaced;
}

bool raft_node::is_new() const noexcept {
  return log_.last_index() == raft_index{0} && leader_ == broker_id{} && !hard_state_.is_replaced;
}

// Where the first voters were formatted with each other's disks, a majority is enough: an operator said that they are
// new.
bool raft_node::needs_all_votes() const noexcept {
  const voter* self = snapshot_.voters.find(config_.self);
  return log_.last_index() == raft_index{0} && self != nullptr && self->directory.is_zero() &&
         snapshot_.voters.size() > 1 && !hard_state_.is_replaced;
}

// Of a node that knows no leader, and may not begin an election by itself.
void raft_node::ask_for_words() {
  if (role_ == node_role::candidate) role_ = node_role::follower;  // late votes still count
  for (const voter& v : voters().voters) {
    if (v.id != config_.self) send(v.id, hard_state_.term + 1, vote_request{log_.last(), true, false, v.directory});
  }
  look_for_leader(broker_id{});
  times_.election_due = now_ + config_.heartbeat_interval;
}

void raft_node::note_word(const message& m) {
  const auto* answer = std::get_if<vote_response>(&m.body);
  if (answer == nullptr || !answer->pre_vote || !answer->is_new || !voters().contains(m.from)) return;
  // Only a response to a request that followed the vote request can show that the vote is lost, and not just late.
  const bool is_stale = answer->granted ? m.term <= hard_state_.term : m.term < hard_state_.term;
  if (tally_.votes && is_stale && *answer->is_new && voters().names(m.from, m.directory)) return;
  words_[m.from] = {m.directory, m.term, *answer->is_new, now_};
  // All votes are needed, so only one node stands: nothing is gained by a split vote.
  const bool may_stand = is_new() && needs_all_votes() && role_ != node_role::candidate;
  if (!may_stand || voters().voters.front().id != config_.self) return;
  voter_set first = voters();
  raft_term newest = hard_state_.term;
  for (voter& v : first.voters) {
    const auto word = words_.find(v.id);
    const bool is_self = v.id == config_.self;
    if (!is_self &&
        (word == words_.end() || !word->second.is_new || now_ > word->second.heard + config_.election_timeout))
      return;
    v.directory = is_self ? config_.directory : word->second.directory;
    if (v.directory.is_zero()) return;
    if (!is_self) newest = std::max(newest, word->second.term);
  }
  // A voter that is asked by its disk can tell that this node knows it, and hasn't mistaken it for an earlier one.
  membership_.reset({{}, std::move(first)});
  if (newest > hard_state_.term) set_hard_state({newest, broker_id{}});
  words_.clear();
  start_election(false, false);
}

}  // namespace jackdaw::raft
