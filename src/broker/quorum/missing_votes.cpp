#include "missing_votes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace jackdaw::broker {
namespace {

constexpr duration elections_take = std::chrono::seconds(8);
constexpr duration answers_take = std::chrono::seconds(10);  // a response can wait for several slow fsyncs

using voter_list = std::vector<const raft::voter*>;

std::string names_of(const voter_list& voters) {
  std::string text;
  for (const auto* v : voters) {
    if (!text.empty()) text += v == voters.back() ? " and " : ", ";
    text += fmt::format("node {} at {}:{}", v->id.value(), v->host, v->port);
  }
  return text;
}

bool has(const voter_list& all, const raft::voter& one) { return std::find(all.begin(), all.end(), &one) != all.end(); }

// The other voters, by what they said last.
struct roll_call {
  voter_list silent;
  voter_list with_log;
  voter_list lost;  // with another disk than the log knows
};

roll_call call_voters(broker_id self, const raft::raft_node& raft, time_point now) {
  roll_call all;
  for (const auto& v : raft.voters().voters) {
    if (v.id == self) continue;
    const auto word = raft.words().find(v.id);
    const bool is_known = word != raft.words().end();
    if (!is_known || now > word->second.heard + answers_take) all.silent.push_back(&v);
    if (!is_known) continue;
    const bool has_its_disk = raft.voters().names(v.id, word->second.directory);
    if (!word->second.is_new && has_its_disk) all.with_log.push_back(&v);
    if (!has_its_disk) all.lost.push_back(&v);
  }
  return all;
}

std::string new_cluster_lacks(const voter_list& silent) {
  return fmt::format(
      "Waiting for all voters to bootstrap the cluster: no response from {}. This node has no metadata log, and a new "
      "cluster forms only when every voter in controller.quorum.voters is running and empty. If the cluster already "
      "exists, start the voters that have its metadata log",
      names_of(silent));
}

std::string own_disk_is_lost(const voter_list& with_log) {
  return fmt::format(
      "No metadata quorum leader: this node lacks a voter's metadata log, so it cannot vote until it has replicated "
      "the "
      "metadata log from a leader. The log exists on {}. Start all voters that still have their disks. If they are not "
      "a majority, run `jackdaw quorum recover` to compare the remaining logs",
      names_of(with_log));
}

std::string majority_is_lost(const raft::voter_set& voters, const voter_list& lost) {
  return fmt::format(
      "Metadata quorum lost: {} restarted without the original metadata log, and the remaining {} of {} voters are not "
      "a majority. Restore the original disks if possible. Otherwise, run `jackdaw quorum recover` to compare the logs "
      "of all controllers and brokers; see Quorum loss in docs/operations/disaster-recovery.md",
      names_of(lost), voters.size() - lost.size(), voters.size());
}

std::string majority_is_silent(const raft::voter_set& voters, const voter_list& silent) {
  return fmt::format(
      "No metadata quorum leader: an election needs {} of {} voters, and there is no recent response from {}. Check "
      "that those nodes are running and reachable, and that their disks are not stalled. See Quorum loss in "
      "docs/operations/disaster-recovery.md",
      voters.majority(), voters.size(), names_of(silent));
}

// The others may know of a change of the voters that this node hasn't got.
std::string silent_one_is_needed(const voter_list& silent) {
  return fmt::format(
      "No metadata quorum leader: no recent response from {}. The remaining voters are a majority unless a voter "
      "change was in progress. Check the missing voter, and the disks of the others",
      names_of(silent));
}

std::string reason(broker_id self, const raft::raft_node& raft, time_point now) {
  const auto& voters = raft.voters();
  if (voters.size() < 2 || !voters.contains(self)) return {};
  const auto all = call_voters(self, raft, now);
  const bool votes = raft.role() != raft::node_role::observer;
  if (!votes && !all.with_log.empty()) return own_disk_is_lost(all.with_log);
  if (raft.last_index() == raft_index{0}) return all.silent.empty() ? "" : new_cluster_lacks(all.silent);
  if (!votes) return {};
  const auto left =
      static_cast<std::size_t>(std::count_if(voters.voters.begin(), voters.voters.end(),
                                             [&](const auto& v) { return !has(all.lost, v) && !has(all.silent, v); }));
  if (left >= voters.majority()) return all.silent.empty() ? "" : silent_one_is_needed(all.silent);
  // A voter that does not respond may still have its disk.
  const bool is_lost = voters.size() - all.lost.size() < voters.majority();
  return is_lost ? majority_is_lost(voters, all.lost) : majority_is_silent(voters, all.silent);
}

}  // namespace

std::optional<std::string> missing_votes::look(broker_id self, const raft::raft_node& raft, time_point now) {
  if (!since_) since_ = now;
  // In a new term, an election is making progress and only waits for disks.
  if (std::exchange(term_, raft.term()) != raft.term()) since_ = now;
  if (now < *since_ + elections_take) return std::nullopt;
  auto why = reason(self, raft, now);
  if (why.empty() || !reasons_.should_say(why)) return std::nullopt;
  return why;
}

}  // namespace jackdaw::broker
