// Which voters the leader hears. Pure.
#pragma once

#include <map>
#include <vector>

#include "jackdaw/raft/raft_node.hpp"

namespace jackdaw::raft {

inline bool is_alive(const progress& p, const raft_config& config, time_point now) {
  return p.voter && p.heard >= p.found_dead && now < p.heard + config.election_timeout;
}

// The voters of `set` that are dead, or haven't answered this node, the leader, for an election timeout.
inline std::vector<broker_id> silent_voters(const voter_set& set, const std::map<broker_id, progress>& followers,
                                            const raft_config& config, time_point now) {
  std::vector<broker_id> silent;
  for (const voter& v : set.voters) {
    const auto p = followers.find(v.id);
    if (v.id != config.self && (p == followers.end() || !is_alive(p->second, config, now))) silent.push_back(v.id);
  }
  return silent;
}

}  // namespace jackdaw::raft
