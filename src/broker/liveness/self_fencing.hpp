// A broker that cannot apply the metadata log never sees the record that fences it, and would continue to accept writes
// as a replaced leader. While it is behind, it therefore queries the active controller, or without one the other nodes
// (entry/quorum_outage.hpp). If it is fenced, it sends clients to other brokers until it has caught up
// (shard_monitor::self_fenced_since).
#pragma once

#include <optional>

#include "context/calls.hpp"
#include "context/shard_context.hpp"
#include "quorum/quorum.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class self_fencing {
 public:
  // Both outlive this.
  self_fencing(shard_context& control_shard, const quorum& q) : shard_(control_shard), quorum_(q) {}

  // Called when the entries that have arrived are applied. The leader's heartbeats make that happen regularly.
  void check();
  // This broker has had no controller for about a session timeout, while other nodes have one. False if it is already
  // fenced.
  bool fence_as_partitioned();

 private:
  task<> query();
  void set_fenced(bool is_fenced);

  shard_context& shard_;
  const quorum& quorum_;
  std::optional<time_point> behind_since_;
  backoff backoff_ = controller_backoff;
  task_scope tasks_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
