// Changes of voters, observers and the leader: chapters 3.10 and 4, KIP-853.
#include <algorithm>

#include "another_log.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/raft/raft_node.hpp"
#include "jackdaw/raft/wire.hpp"
#include "live_voters.hpp"

namespace jackdaw::raft {

namespace {

// A new voter delays commits until it has the entries of the others, so it first follows as an observer. `p` is its
// progress, or null.
result<void> check_caught_up(const voter& v, const progress* p, raft_index last, const raft_config& config,
                             time_point now) {
  const std::string name = "node " + std::to_string(v.id.value());
  if (p == nullptr || now >= p->heard + config.election_timeout)
    return fail(errc::busy, name + " is not replicating the metadata log; start it as an observer first");
  if (!p->directory.is_zero() && !v.directory.is_zero() && p->directory != v.directory) {
    return fail(errc::busy, name + " replicates the metadata log with directory ID " + to_string(p->directory) +
                                ", not " + to_string(v.directory));
  }
  if (p->copy == copy_state::unknown)
    return fail(errc::busy, name + " has not reported its copy of the metadata log yet; retry");
  if (is_partial(p->copy) || (p->was_surplus && p->copy != copy_state::full))
    return fail(errc::busy, name +
                                " has a partial copy of the metadata log; add controller to its process.roles, "
                                "restart it, and retry when it has caught up");
  const std::int64_t behind = last - p->match;
  if (behind <= config.voter_lag_max) return {};
  return fail(errc::busy, name + " is " + std::to_string(behind) + " entries behind; retry when it has caught up");
}

// Without a majority that is alive nothing is committed any more, not even another change of the voters.
result<void> check_majority(const voter_set& next, const std::map<broker_id, progress>& followers,
                            const raft_config& config, time_point now) {
  const auto silent = silent_voters(next, followers, config, now);
  const auto alive = next.size() - silent.size();
  if (alive >= next.majority()) return {};
  std::string names;
  for (const broker_id id : silent) names += (names.empty() ? "" : ", ") + std::to_string(id.value());
  return fail(errc::busy, "only " + std::to_string(alive) + " of the " + std::to_string(next.size()) +
                              " remaining voters are reachable, so the quorum would be lost. Start or remove the "
                              "unreachable voters first: " +
                              names);
}

// The voter that can lead next; -1: none is alive.
broker_id most_caught_up(const std::map<broker_id, progress>& followers, const raft_config& config, time_point now) {
  broker_id best;
  raft_index most{-1};
  for (const auto& [id, p] : followers) {
    if (!is_alive(p, config, now) || p.match <= most) continue;
    best = id;
    most = p.match;
  }
  return best;
}

}  // namespace

// ---- voters

// One change at a time, and none before an entry of this term is committed: otherwise there could be two majorities
// without a common voter (4.1 and its erratum).
result<void> raft_node::may_change_voters() const {
  if (failed_ || !is_leader() || lead_.transfer)
    return fail(errc::not_leader, "only the leader can change the voter set");
  if (!has_committed_in_term()) return fail(errc::busy, "the new leader has not yet committed an entry in its epoch");
  if (membership_.since() > commit_) return fail(errc::busy, "another voter change is in progress");
  return {};
}

result<log_position> raft_node::add_voter(const voter& v, time_point now) {
  now_ = now;
  if (auto may = may_change_voters(); !may) return may.error();
  if (voters().contains(v.id))
    return fail(errc::already_exists, "node " + std::to_string(v.id.value()) + " is already a voter");
  const auto p = lead_.followers.find(v.id);
  const progress* known = p == lead_.followers.end() ? nullptr : &p->second;
  if (auto ready = check_caught_up(v, known, log_.last_index(), config_, now); !ready) return ready.error();
  // The new voter has to know the newest set: its first set may name it without a disk.
  if (known->match < membership_.since())
    return fail(errc::busy, "the node has not yet replicated the latest voter set");
  voter_set next = voters();
  std::erase(next.vacant, v.id);
  next.voters.insert(std::upper_bound(next.voters.begin(), next.voters.end(), v,
                                      [](const voter& a, const voter& b) { return a.id < b.id; }),
                     v);
  return change_voters(std::move(next));
}

result<log_position> raft_node::remove_voter(broker_id id, time_point now) {
  now_ = now;
  if (auto may = may_change_voters(); !may) return may.error();
  const bool is_gone = voters().is_vacant(id);
  if (!voters().contains(id) && !is_gone)
    return fail(errc::not_found, "node " + std::to_string(id.value()) + " is not a voter");
  if (voters().size() == 1 && !is_gone)
    return fail(errc::invalid_argument, "the last voter can't be removed: add another one first");
  voter_set next = voters();
  std::erase(next.vacant, id);
  std::erase_if(next.voters, [id](const voter& v) { return v.id == id; });
  if (auto leads_on = check_majority(next, lead_.followers, config_, now_); !is_gone && !leads_on)
    return leads_on.error();
  return change_voters(std::move(next));
}

result<log_position> raft_node::update_voter(const voter& v, time_point now) {
  now_ = now;
  if (auto may = may_change_voters(); !may) return may.error();
  voter_set next = voters();
  const auto known =
      std::find_if(next.voters.begin(), next.voters.end(), [&v](const voter& o) { return o.id == v.id; });
  if (known == next.voters.end())
    return fail(errc::not_found, "node " + std::to_string(v.id.value()) + " is not a voter");
  if (voters().names(v.id, v.directory)) {
    *known = v;
    return change_voters(std::move(next));
  }
  // One voter takes another's place in two steps: a majority with the old voter and one with the new voter might have
  // no common voter. The old voter's votes and acknowledgements are lost with its disk, so it is removed first.
  const auto p = lead_.followers.find(v.id);
  const progress* follows = p == lead_.followers.end() ? nullptr : &p->second;
  if (auto ready = check_caught_up(v, follows, log_.last_index(), config_, now); !ready) return ready.error();
  next.voters.erase(known);
  next.vacant.push_back(v.id);
  return change_voters(std::move(next));
}

log_position raft_node::change_voters(voter_set voters) {
  const std::size_t before = this->voters().size();
  JD_ASSERT(voters.size() <= before + 1 && voters.size() + 1 >= before, voters.size(), before);
  payload_ptr payload = make_payload(encode(voters));
  return append_own(entry_kind::voters, std::move(payload), &voters);
}

// A set counts from the moment it is in the log.
void raft_node::voters_changed() {
  if (!is_leader()) {
    const bool runs = role_ == node_role::candidate || role_ == node_role::pre_candidate;
    if (!runs || !is_voter()) role_ = is_voter() ? node_role::follower : node_role::observer;
    return;
  }
  for (const voter& v : voters().voters) {
    if (v.id == config_.self) continue;
    const auto [at, is_new] = lead_.followers.try_emplace(v.id);
    progress& p = at->second;
    if (p.directory.is_zero()) p.directory = v.directory;
    if (!is_new) continue;
    p.become_probe(log_.last_index());
    p.heard = now_;
  }
  for (auto& [id, p] : lead_.followers) p.voter = voters().names(id, p.directory);
}

// A leader that isn't in the committed set of voters steps down (4.2.2).
void raft_node::leave() {
  send_appends();
  const broker_id next = most_caught_up(lead_.followers, config_, now_);
  if (next != broker_id{}) send(next, timeout_now{});
  // The next leader doesn't know the observers, and they would wait for this one.
  for (const auto& [id, p] : lead_.followers) {
    if (!p.voter) send(id, observe_response{next});
  }
  become_follower(hard_state_.term, broker_id{});
}

// ---- handing over leadership

bool raft_node::can_be_spared() const {
  const auto others = std::count_if(lead_.followers.begin(), lead_.followers.end(), [this](const auto& f) {
    return is_alive(f.second, config_, now_) && f.second.match >= commit_;
  });
  return is_leader() && static_cast<std::size_t>(others) >= voters().majority();
}

result<void> raft_node::transfer_leadership(broker_id target, time_point now) {
  now_ = now;
  if (failed_ || !is_leader()) return fail(errc::not_leader, "only the leader can transfer leadership");
  if (target == config_.self || is_leaving()) return {};
  if (target == broker_id{}) target = most_caught_up(lead_.followers, config_, now_);
  if (target == broker_id{}) return fail(errc::not_found, "no live voter is available for the leadership transfer");
  if (const auto p = lead_.followers.find(target); p == lead_.followers.end() || !p->second.voter) {
    return fail(errc::invalid_argument, "node " + std::to_string(target.value()) + " is not a voter");
  }
  lead_.transfer = transfer_state{target, now_ + config_.election_timeout + writes_.catch_up_time(), false};
  try_transfer();
  return {};
}

void raft_node::try_transfer() {
  if (!is_leader() || !lead_.transfer || lead_.transfer->told) return;
  const auto p = lead_.followers.find(lead_.transfer->target);
  if (p == lead_.followers.end() || p->second.match < log_.last_index()) return;
  lead_.transfer->told = true;
  send(lead_.transfer->target, timeout_now{});
}

// ---- observers

void raft_node::look_for_leader(broker_id ask) {
  if (hears_leader()) {
    restart_election_timer();
    return;
  }
  if (role_ == node_role::observer) times_.election_due = now_ + config_.heartbeat_interval;
  const auto& known = voters().voters;
  if (ask == broker_id{} && !known.empty()) ask = known[follow_.ask_next++ % known.size()].id;
  if (ask != broker_id{} && ask != config_.self) send(ask, observe_request{log_.last(), config_.directory});
}

void raft_node::on(const message& m, const observe_request& request) {
  if (!is_leader()) {
    send(m.from, observe_response{leader_});
    return;
  }
  // The node will reject this request and exit. It is not tracked, so it does not appear to be alive.
  if (is_beyond_a_fork(request.last, voters()))
    return send(m.from, append_request{log_.last(), commit_, {}, {}, log_.last_index(), voters().log});
  const auto [at, is_new] = lead_.followers.try_emplace(m.from);
  progress& p = at->second;
  p.heard = now_;
  if (is_new) p.directory = request.directory;
  p.voter = voters().names(m.from, p.directory);
  if (!is_new && (p.voter || p.state == progress::mode::snapshot)) return;
  if (is_new) lead_.heartbeat_due = std::min(lead_.heartbeat_due, now_ + config_.heartbeat_interval);
  // The observer may have come back with an empty disk.
  const uuid directory = p.directory;
  p = progress{};
  p.directory = directory;
  p.voter = voters().names(m.from, directory);
  p.heard = now_;
  p.become_probe(std::min(std::max(request.last.index, raft_index{0}), log_.last_index()) + 1);
  // Without entries, because an observer repeats its request while a large entry is on its way.
  p.probe_sent = true;
  send_empty(m.from, p);
}

void raft_node::on(const message& m, const observe_response& response) {
  // A leader that was removed from the voters says so to its observers.
  const bool leads_no_more = m.from == leader_ && m.term == hard_state_.term && response.leader != m.from;
  if (leads_no_more) leader_ = broker_id{};
  // A voter that was removed without noticing gets this answer, too.
  if (hears_leader() || response.leader == config_.self) return;
  if (response.leader != broker_id{}) look_for_leader(response.leader);
}

}  // namespace jackdaw::raft
