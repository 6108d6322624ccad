// Checks whether a Produce request must wait for one of its topics.
#pragma once

#include <algorithm>

#include "entry/forwarding.hpp"
#include "entry/unreplicated_writes.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/protocol/messages/produce.hpp"

namespace jackdaw::broker {

inline bool has_lost_leader(request& r, const protocol::produce_request& message) {
  const auto& lost = r.home().forwarding->leaders();
  if (!lost.are_any()) return false;
  return std::any_of(message.topic_data.begin(), message.topic_data.end(), [&](const auto& topic) {
    const auto* known = topic_of(*r.home().image, topic.topic_id, topic.name);
    return known != nullptr &&
           std::any_of(topic.partition_data.begin(), topic.partition_data.end(), [&](const auto& p) {
             if (!known->has(p.index)) return false;
             const broker_id leader = known->partition(p.index).leader;
             return leader != r.home().node_id() && lost.is_lost(leader);
           });
  });
}

inline bool awaits_admission(request& r, const protocol::produce_request& message) {
  auto& writes = *r.home().unreplicated;
  if ((message.acks != 0 && message.acks != 1) || !writes.is_enabled()) return false;
  bool waits = false;
  for (const auto& topic : message.topic_data) {
    const auto* known = topic_of(*r.home().image, topic.topic_id, topic.name);
    const auto is_affected = [&](const auto& p) { return writes.needs_admission(*known, p.index); };
    if (known != nullptr && std::ranges::any_of(topic.partition_data, is_affected)) waits |= !writes.admit(known->id());
  }
  return waits;
}

}  // namespace jackdaw::broker
