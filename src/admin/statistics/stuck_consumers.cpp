#include "stuck_consumers.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::admin {

std::int32_t clear_waiting_partitions(std::vector<offset_statistics>& offsets, const group_description& group) {
  const auto key_of = [](const offset_statistics& o) { return std::pair(std::string_view(o.topic), o.partition); };
  for (const auto& member : group.members) {
    std::vector<offset_statistics*> assigned;
    double backlog_seconds = 0;
    for (const auto& [topic, partitions] : member.assigned) {
      for (const auto partition : partitions) {
        const std::pair key{std::string_view(topic), partition_id{partition}};
        const auto found = std::ranges::lower_bound(offsets, key, {}, key_of);
        if (found == offsets.end() || key_of(*found) != key) continue;
        assigned.push_back(&*found);
        backlog_seconds = std::max(backlog_seconds, found->backlog_seconds);
      }
    }
    for (auto* one : assigned) {
      if (backlog_explains_stall(backlog_seconds, one->stalled_seconds)) one->lag.stuck_partitions = 0;
    }
  }
  return static_cast<std::int32_t>(
      std::ranges::count_if(offsets, [](const auto& o) { return o.lag.stuck_partitions != 0; }));
}

}  // namespace jackdaw::admin
