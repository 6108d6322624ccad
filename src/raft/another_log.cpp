#include "another_log.hpp"

#include <algorithm>

namespace jackdaw::raft {
namespace {

// A committed entry keeps its term: an entry with another term at that index is of another log, which may be the
// longer one by now.
bool contradicts(const log_view& log, raft_index commit, const append_request& request) {
  const auto differs = [&](const log_position& theirs) {
    const auto own = theirs.index <= commit ? log.term_at(theirs.index) : std::nullopt;
    return own && *own != theirs.term;
  };
  return differs(request.previous) || std::any_of(request.entries.begin(), request.entries.end(),
                                                  [&](const entry& e) { return differs(e.position()); });
}

// The id tells a log that was begun anew, whose indexes and terms may be those of the old one.
bool has_another_id(const message& m, const uuid& own) {
  const auto* request = std::get_if<append_request>(&m.body);
  const auto* snapshot = std::get_if<snapshot_request>(&m.body);
  const uuid theirs = request != nullptr ? request->log : snapshot != nullptr ? snapshot->snapshot.voters.log : uuid{};
  return !theirs.is_zero() && !own.is_zero() && theirs != own;
}

// The same for a log without an id. No other voter could have let another disk into the vote of a controller that votes
// alone: the log that it leads began with that disk.
bool has_another_disk(const message& m, const voter_set& voters) {
  const auto& all = voters.voters;
  return all.size() == 1 && all.front().id == m.from && !all.front().directory.is_zero() && !m.directory.is_zero() &&
         all.front().directory != m.directory;
}

}  // namespace

bool votes_alone(const raft_node& n, const raft_config& self) {
  const auto& all = n.voters().voters;
  return n.commit_index() > raft_index{0} && all.size() == 1 && all.front().id == self.self &&
         all.front().directory == self.directory;
}

bool leads_another_log(const raft_node& n, const log_view& log, const raft_config& self, const message& m) {
  const auto committed_term = log.term_at(n.commit_index());
  if (committed_term && log.history().conflicts_with(m.terms, {n.commit_index(), *committed_term})) return true;
  const auto* request = std::get_if<append_request>(&m.body);
  // A recovery changes the ID and the voters. admit_across_forks() has checked those.
  if (!m.forks.empty() && m.log != n.voters().log)
    return request != nullptr && contradicts(log, n.commit_index(), *request);
  if (m.forks.empty() && has_another_id(m, n.log_id())) return true;
  // What the present leader said some time ago may have been overtaken.
  const bool is_known = m.from == n.leader() && m.term == n.term();
  if (request != nullptr && (contradicts(log, n.commit_index(), *request) || has_another_disk(m, n.voters())))
    return true;
  if (request == nullptr || is_known) return false;
  return votes_alone(n, self) || (request->last > raft_index{0} && request->last < n.commit_index());
}

raft_index last_of(const message& m) {
  const auto* request = std::get_if<append_request>(&m.body);
  const auto* snapshot = std::get_if<snapshot_request>(&m.body);
  return request != nullptr ? request->last : snapshot != nullptr ? snapshot->snapshot.position.index : raft_index{};
}

bool may_be_late(const message& m, raft_term term, overtaken_leader& known, time_point now, duration patience) {
  if (m.term > term) return false;
  if (m.from != known.id || now > known.heard + patience) known = {m.from, now, now};
  known.heard = now;
  return now < known.since + patience;
}

error began_by_mistake(broker_id leader, raft_index own, raft_index theirs) {
  const auto text = [](auto number) { return std::to_string(number.value()); };
  return fail(errc::corrupt,
              "two clusters have the same cluster ID: this node is the only voter of a metadata log with " + text(own) +
                  " entries, and node " + text(leader) + " leads a metadata log with " + text(theirs) +
                  ". One of them bootstrapped a new cluster after losing its disk, or because its configuration listed "
                  "no other controllers. Before you change anything, find out which cluster has your topics (jackdaw "
                  "topic list) and keep it. On the nodes of the other cluster, move the data directories aside and "
                  "point controller.quorum.bootstrap.servers at the cluster that you keep");
}

message with_history(message m, const raft_node& leader) {
  if (const voter_set& voters = leader.voters(); !voters.forks.empty()) {
    m.log = voters.log;
    m.forks = voters.forks;
  }
  const auto* append = std::get_if<append_request>(&m.body);
  if (append == nullptr && !std::holds_alternative<snapshot_request>(m.body)) return m;
  // A replicating follower has checked the earlier terms. It still gets the rest, in case it restarted with other data.
  const auto p = leader.followers().find(m.to);
  const bool is_replicating = p != leader.followers().end() && p->second.state == progress::mode::replicate;
  m.terms = leader.log().history().from(append != nullptr && is_replicating ? append->previous.index : raft_index{0});
  return m;
}

}  // namespace jackdaw::raft
