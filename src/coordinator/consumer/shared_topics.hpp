// Topics that the same members are subscribed to: assignors treat them as one. Private to the assignors.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "assignors.hpp"

namespace jackdaw::coordinator {

struct shared_topics {
  std::vector<std::uint32_t> topics;   // ascending places in assignor_input::topics
  std::vector<std::uint32_t> members;  // ascending places in assignor_input::members; at least one
};

// Each topic that has members is in one of them; those with the fewest members come first.
std::vector<shared_topics> topics_by_members(const assignor_input& in);

// The topic's place among those of the input.
std::optional<std::uint32_t> place_of(const assignor_input& in, const uuid& topic);

// Adds a partition; topics, and the partitions of each, come in ascending order.
inline void give(partition_list& to, const uuid& topic, std::int32_t partition) {
  if (to.empty() || to.back().topic != topic) to.push_back({topic, {}});
  to.back().partitions.emplace_back(partition);
}

}  // namespace jackdaw::coordinator
