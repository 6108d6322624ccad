#include "group_state_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

#include "entry/shard_state.hpp"
#include "member/cluster_member.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

constexpr auto group_comparison_interval = std::chrono::milliseconds(250);

// Null if the node's metadata log is not open.
const raft::raft_node* open_raft_of(sim_node& n) {
  return n.is_up() && n.state(0).metadata ? n.state(0).metadata->raft() : nullptr;
}

const coordinator::group_table& group_table_of(sim_node& n) { return n.state(0).metadata->state().groups(); }

bool has_same_groups(const coordinator::group_table& table, const coordinator::group_table& reference) {
  return table.is_partial() && !reference.is_partial() ? table == reference.partial_copy() : table == reference;
}

}  // namespace

void compare_group_tables(world& w) {
  std::map<std::tuple<uuid, raft_index, raft_term>, std::vector<sim_node*>> by_position;
  for (const auto& n : w.nodes()) {
    const auto* raft = open_raft_of(*n);
    if (raft == nullptr) continue;
    const auto position = n->state(0).metadata->committed()->position();
    auto& nodes = by_position[{raft->log_id(), position.index, position.term}];
    // The first one is the reference, so it is a full copy if there is one.
    nodes.insert(group_table_of(*n).is_partial() ? nodes.end() : nodes.begin(), n.get());
  }
  for (const auto& [position, nodes] : by_position) {
    for (std::size_t i = 1; i < nodes.size(); ++i) {
      if (has_same_groups(group_table_of(*nodes[i]), group_table_of(*nodes[0]))) continue;
      w.violated("nodes agree on groups and transactions",
                 fmt::format("nodes {} and {} differ after metadata entry {}", nodes[0]->id().value(),
                             nodes[i]->id().value(), std::get<raft_index>(position).value()));
    }
  }
}

bool is_replaceable_full_observer(world& w, sim_node& n) {
  const auto is_partial = [](const auto& node) {
    const auto* raft = open_raft_of(*node);
    return raft != nullptr && raft->is_partial();
  };
  const auto is_unreachable = [&w](const auto& node) { return w.net().is_away(node->id().value()); };
  const auto* own = open_raft_of(n);
  return own != nullptr && !own->is_partial() && !n.roles().is_controller &&
         std::ranges::any_of(w.nodes(), is_partial) && std::ranges::none_of(w.nodes(), is_unreachable);
}

void group_state_check::sample(world& w) {
  for (const auto& n : w.nodes()) {
    const auto* raft = open_raft_of(*n);
    if (raft == nullptr) continue;
    if (raft->is_partial() && raft->role() != raft::node_role::observer)
      w.violated("voters have a full copy", fmt::format("node {} has a partial copy", n->id().value()));
    if (!raft->is_partial() && group_table_of(*n).is_partial()) {
      w.violated("a partial copy is not reported as full",
                 fmt::format("node {} lacks offsets and transactions", n->id().value()));
    }
    if (raft->is_partial() && partial_.insert(n->id()).second) w.struck("metadata log: copy became partial");
    if (!raft->is_partial() && partial_.erase(n->id()) != 0) w.struck("metadata log: partial copy replaced");
  }
  if (w.time().now() < next_comparison_) return;
  next_comparison_ = w.time().now() + group_comparison_interval;
  compare_group_tables(w);
}

}  // namespace jackdaw::sim
