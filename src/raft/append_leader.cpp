// Log replication as the leader sees it: chapters 3.5 and 3.6, pipelined as in 10.2.
#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/raft/raft_node.hpp"
#include "live_voters.hpp"

namespace jackdaw::raft {
namespace {

// Until the leader knows where the logs part, many of the entries may be sent in vain.
constexpr std::size_t probe_bytes_max = 64 * 1024;
// A leader appointed by a recovery has yet to sync its term and connect to the voters, and cannot be reelected.
constexpr duration recovery_grace = std::chrono::seconds(20);

void identify_probe(append_request& request, const voter_set& voters, broker_id to) {
  request.log = voters.log;
  if (const voter* known = voters.find(to)) request.voter_directory = known->directory;
}

}  // namespace

log_position raft_node::append_own(entry_kind kind, payload_ptr payload, const voter_set* voters) {
  JD_ASSERT(is_leader() && payload != nullptr, name_of(role_));
  const entry e{log_.last_index() + 1, hard_state_.term, kind, std::move(payload)};
  append(e, voters);
  if (!lead_.followers.empty()) lead_.copies.on_appended(e, config_);
  sends_due_ = true;
  return e.position();
}

void raft_node::send_appends() {
  const bool wants_echoes = std::exchange(lead_.wants_echoes, false);
  for (auto& [id, p] : lead_.followers) {
    if (p.awaits_upgrade()) continue;
    if (p.state == progress::mode::probe && !p.probe_sent) {
      if (send_entries(id, p, probe_bytes_max)) p.probe_sent = true;
    }
    if (p.state != progress::mode::replicate || !lead_.copies.has_news_for(p)) continue;
    while (p.state == progress::mode::replicate && p.next <= log_.last_index() &&
           p.in_flight.size() < config_.appends_in_flight_max) {
      if (!send_entries(id, p, config_.append_bytes_max)) break;
    }
    // Unlike entries, a heartbeat is acknowledged without an fsync.
    if (p.state == progress::mode::replicate && (p.commit_sent < commit_ || (wants_echoes && p.voter)))
      send_empty(id, p);
  }
}

// Sends one append_request with entries from p.next on. False if there is none to send; a snapshot may have begun
// instead.
bool raft_node::send_entries(broker_id to, progress& p, std::size_t bytes_max) {
  const auto previous_term = log_.term_at(p.next - 1);
  if (!previous_term) {
    start_snapshot(to, p);
    return false;
  }
  JD_ASSERT(p.in_flight.empty() || p.in_flight.back() + 1 == p.next, to.value(), p.next.value());
  append_request request{{p.next - 1, *previous_term}, commit_, {}, {}, log_.last_index()};
  if (p.state == progress::mode::probe) identify_probe(request, voters(), to);
  if (p.next <= log_.last_index()) {
    auto entries = log_.entries(p.next, log_.last_index(), bytes_max);
    if (!entries) {
      failed_ = true;
      out_.failure = entries.error();
      return false;
    }
    request.entries = std::move(*entries);
  }
  if (p.state == progress::mode::replicate) {
    JD_ASSERT(!request.entries.empty() && request.entries.front().index == p.next, to.value(), p.next.value());
    p.next = request.entries.back().index + 1;
    p.in_flight.push_back(p.next - 1);
  }
  p.commit_sent = commit_;
  fit_to_copy(request, p, config_);
  send(to, std::move(request));
  return true;
}

void raft_node::send_empty(broker_id to, progress& p) {
  const auto previous_term = log_.term_at(p.next - 1);
  if (!previous_term) {
    start_snapshot(to, p);
    return;
  }
  p.commit_sent = commit_;
  append_request request{{p.next - 1, *previous_term}, commit_, {}, {}, log_.last_index()};
  if (p.state == progress::mode::probe) identify_probe(request, voters(), to);
  fit_to_copy(request, p, config_);
  send(to, std::move(request));
}

namespace {

// Check-quorum (6.2): a leader that can't reach a majority steps down for one that can.
bool has_quorum(const raft_node& n, const raft_config& config, time_point now) {
  const auto silent = silent_voters(n.voters(), n.followers(), config, now);
  return n.voters().size() - silent.size() >= n.voters().majority();
}

// Returns whether the follower must be probed at an earlier position.
bool step_back(progress& p, const append_response& response, const log_view& log) {
  p.received = std::min(p.received, response.hint.index);
  if (p.state == progress::mode::snapshot) return false;
  // Only a node that has lost its disk refuses entries that it has acknowledged. An old answer may look like that; then
  // the next answer corrects it.
  if (!p.voter || response.refused == p.match) p.match = std::min(p.match, response.hint.index);
  if (response.refused <= p.match) return false;
  if (p.state == progress::mode::probe && response.refused != p.next - 1) return false;
  // The last position up to which both logs can be equal, looking at terms instead of trying entry by entry (3.5).
  const log_position shared =
      log.has(response.hint) ? response.hint : log.last_at_most(response.hint.index, response.hint.term);
  p.become_probe(std::max(p.match + 1, std::min(shared.index + 1, response.refused)));
  JD_ASSERT(p.next > p.match && p.next <= log.last_index() + 1, p.next.value(), p.match.value());
  return true;
}

}  // namespace

void raft_node::heartbeat() {
  const bool is_recovering = !voters().forks.empty() && voters().forks.back().last.index + 1 == lead_.term_start &&
                             !has_committed_in_term() && now_ < times_.leader_heard + recovery_grace;
  if (!is_recovering && !has_quorum(*this, config_, now_)) {
    become_follower(hard_state_.term, broker_id{});
    return;
  }
  lead_.heartbeat_due = now_ + config_.heartbeat_interval;
  std::erase_if(lead_.followers, [this](const auto& f) {
    return !f.second.voter && !voters().contains(f.first) && f.second.is_gone(now_, config_.election_timeout);
  });
  const copy_planner::leader_state own{
      voters(), membership_.since() <= commit_, log_.first_index(), commit_, times_.leader_heard, now_};
  // A node installs only a snapshot that is ahead of its log. The new entry makes sure that there can be one.
  if (auto* p = lead_.copies.plan(lead_.followers, own, config_); p != nullptr && !lead_.transfer)
    begin_upgrade(*p, append_own(entry_kind::data, make_payload(bytes_view{})).index, config_, now_);
  for (auto& [id, p] : lead_.followers) {
    switch (p.state) {
      case progress::mode::probe:
        // The request or its answer may have been lost, or the follower's disk hasn't got the entries yet: a request
        // without entries is answered at once. The entries are not repeated, because one of them may take longer than a
        // heartbeat interval to read and send.
        if (p.probe_sent) send_empty(id, p);
        sends_due_ = true;
        break;
      case progress::mode::replicate:
        // The follower refuses it if earlier entries got lost, so that they are sent again. Held entries do the same.
        if (lead_.copies.has_news_for(p) || p.next > log_.last_index() || !p.in_flight.empty() || p.awaits_upgrade())
          send_empty(id, p);
        sends_due_ = sends_due_ || p.next <= log_.last_index();
        break;
      case progress::mode::snapshot:
        // Only says that the leader lives: the snapshot's position is accepted once it is installed.
        send(id, append_request{p.snapshot.position, commit_, {}, {}, log_.last_index()});
        if (p.take_snapshot_retry(now_, config_.election_timeout))
          out_.snapshot_sends.push_back({id, p.snapshot, p.snapshot_byte});
        break;
    }
  }
  lead_.copies.on_heartbeat(log_.last_index());
}

void raft_node::on(const message& m, const append_response& response) {
  const auto found = lead_.followers.find(m.from);
  if (!is_leader() || found == lead_.followers.end()) return;
  progress& p = found->second;
  p.heard = now_;
  p.copy = response.copy;
  if (m.leader_time) p.echoed = std::max(p.echoed, *m.leader_time);
  if (response.accepted) {
    on_accepted(p, response.match, response.received);
  } else if (step_back(p, response, log_)) {
    sends_due_ = true;
  }
}

void raft_node::on_accepted(progress& p, raft_index match, raft_index received) {
  if (match > log_.last_index()) return;
  const bool moved = match > p.match;
  p.match = std::max(p.match, match);
  p.received = std::max({p.received, p.match, std::min(received, log_.last_index())});
  p.next = std::max(p.next, p.match + 1);
  while (!p.in_flight.empty() && p.in_flight.front() <= std::max(p.match, received)) p.in_flight.pop_front();
  JD_ASSERT(p.next > p.match && p.next <= log_.last_index() + 1, p.next.value(), p.match.value());
  if (p.match == log_.last_index()) p.caught_up = now_;
  if (p.state == progress::mode::probe ||
      (p.state == progress::mode::snapshot && p.received >= p.snapshot.position.index)) {
    p.become_replicate();
  }
  const bool lacks_something = p.next <= log_.last_index() || p.commit_sent < commit_;
  sends_due_ = sends_due_ || (p.state == progress::mode::replicate && lacks_something);
  if (!moved) return;
  advance_commit();
  try_transfer();
}

bool has_led_since(const raft_node& n, time_point mark) noexcept {
  const auto has_echoed = [&](const voter& v) {
    const auto p = n.followers().find(v.id);
    return v.id == n.leader() || (p != n.followers().end() && p->second.voter && p->second.echoed >= mark);
  };
  return n.is_leader() &&
         static_cast<std::size_t>(std::ranges::count_if(n.voters().voters, has_echoed)) >= n.voters().majority();
}

void raft_node::advance_commit() {
  if (!is_leader()) return;
  std::vector<raft_index> matches;
  for (const voter& v : voters().voters) {
    const auto p = lead_.followers.find(v.id);
    if (v.id == config_.self) {
      matches.push_back(durable_);
    } else {
      matches.push_back(p == lead_.followers.end() || !p->second.voter ? raft_index{0} : p->second.match);
    }
  }
  JD_ASSERT(matches.size() >= voters().majority(), matches.size());
  std::sort(matches.begin(), matches.end(), std::greater<>());
  const raft_index held = matches[voters().majority() - 1];
  if (held > commit_ && held >= lead_.term_start) set_commit(held);
}

}  // namespace jackdaw::raft
