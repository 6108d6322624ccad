#include "jackdaw/broker/node_connections.hpp"

#include "admission.hpp"
#include "jackdaw/base/initial_controllers.hpp"

namespace jackdaw::broker {

bool may_act_as_node(shard& home, connection_id id) {
  auto& state = home.state();
  auto* c = state.find_connection(id);
  if (c == nullptr || !c->refusal.empty() || !has_peers(home)) return false;
  return why_no_node(state, *c, state.now.steady).empty();
}

bool has_peers(shard& any) {
  const auto& state = any.state();
  return state.image->brokers().size() > 1 || !begins_alone(state.config());
}

}  // namespace jackdaw::broker
