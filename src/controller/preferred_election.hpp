// The automatic election of a partition's preferred leader.
#pragma once

#include <optional>

#include "cluster_rules.hpp"
#include "jackdaw/base/assert.hpp"
#include "partition_change.hpp"

namespace jackdaw::controller {

// Empty if the preferred replica already leads or cannot take over now.
inline std::optional<metadata::partition_state> with_preferred_leader(cluster_rules& rules,
                                                                      const metadata::topic& topic,
                                                                      const metadata::partition_state& state) {
  const broker_id preferred = state.replicas[0];
  if (state.leader == preferred || !state.isr.contains(preferred) || !rules.can_serve(state, preferred) ||
      rules.is_last_choice(topic.id(), preferred) || rules.must_keep_leader(topic.id(), state))
    return std::nullopt;
  auto next = next_state(rules, topic, state, state, leader_choice::preferred);
  JD_ASSERT(next && next->leader == preferred, topic.name(), preferred.value());
  return next;
}

}  // namespace jackdaw::controller
