// Going through the partitions of a state.
#pragma once

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::metadata {

// Calls visit(topic, partition_id, state) for all partitions, topic by topic.
template <class Visit>
void visit_partitions(const image& all, Visit visit) {
  for (const auto& [id, topic] : all.topics()) {
    for (partition_id p{0}; topic->has(p); p = partition_id{p.value() + 1}) visit(*topic, p, topic->partition(p));
  }
}

// The same for allocated partitions only. A topic that has none costs one comparison.
template <class Visit>
void visit_allocated_partitions(const image& all, Visit visit) {
  for (const auto& [id, topic] : all.topics()) {
    for (std::int32_t i = 0, remaining = topic->allocated_count(); remaining > 0; ++i) {
      const auto& state = topic->partition(partition_id{i});
      if (state.is_unallocated) continue;
      --remaining;
      visit(*topic, partition_id{i}, state);
    }
  }
}

}  // namespace jackdaw::metadata
