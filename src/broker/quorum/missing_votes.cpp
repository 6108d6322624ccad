#include "missing_votes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <vector>

namespace jackdaw::broker {
namespace {

constexpr duration elections_take = std::chrono::seconds(5);
constexpr duration answers_take = std::chrono::seconds(2);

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
      "this node has no metadata log yet, and waits for {} to say the same: a new cluster begins when every voter of "
      "controller.quorum.voters is there, and new. If this cluster isn't new, start the voters that have its log",
      names_of(silent));
}

std::string own_disk_is_lost(const voter_list& with_log) {
  return fmt::format(
      "this node's disk isn't the one that voted, so it votes no more until a leader has brought it the metadata log, "
      "and nobody leads. Start all voters that still have their disks. If those are no majority, the log of {} says by "
      "which directory.id this node takes the place of its old disk",
      names_of(with_log));
}

std::string majority_is_lost(const raft::voter_set& voters, const voter_list& lost, std::size_t left) {
  std::string lines;
  for (std::size_t i = 0; i < std::min(voters.majority() - left, lost.size()); ++i) {
    lines += fmt::format("{}directory.id={} on node {}", i == 0 ? "" : ", ", to_string(lost[i]->directory),
                         lost[i]->id.value());
  }
  return fmt::format(
      "nobody can lead the metadata log: {} came back without the disks that voted, and {} of {} voters is no "
      "majority. Start them with their old disks if you can. Otherwise what this node has may go on: stop the node "
      "that is named here, add the line to __cluster_metadata-0/quorum-state in its metadata directory, and start it "
      "again: {}. docs/operations.md, A lost disk, tells more",
      names_of(lost), left, voters.size(), lines);
}

std::string majority_is_silent(const raft::voter_set& voters, const voter_list& silent) {
  return fmt::format(
      "nobody can lead the metadata log: that takes {} of {} voters, and {} can't be reached. Start them. If one is "
      "lost for good, start a new machine under its node.id, with an empty disk: this log then says how it takes the "
      "old one's place",
      voters.majority(), voters.size(), names_of(silent));
}

// The others may know of a change of the voters that this node hasn't got.
std::string silent_one_is_needed(const voter_list& silent) {
  return fmt::format(
      "nobody leads the metadata log, and {} can't be reached. If the voters were being changed, the others are no "
      "majority: start it",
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
  return all.lost.empty() ? majority_is_silent(voters, all.silent) : majority_is_lost(voters, all.lost, left);
}

}  // namespace

std::optional<std::string> missing_votes::look(broker_id self, const raft::raft_node& raft, time_point now) {
  if (!since_) since_ = now;
  if (now < *since_ + elections_take) return std::nullopt;
  auto why = reason(self, raft, now);
  if (why.empty() || !reasons_.should_say(why)) return std::nullopt;
  return why;
}

}  // namespace jackdaw::broker
