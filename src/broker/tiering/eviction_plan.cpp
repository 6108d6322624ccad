#include "eviction_plan.hpp"

#include <algorithm>
#include <tuple>

namespace jackdaw::broker {

eviction_plan plan_eviction(std::vector<evictable_segment> segments, std::uint64_t wanted_bytes) {
  std::sort(segments.begin(), segments.end(), [](const evictable_segment& a, const evictable_segment& b) {
    return std::tie(a.newest, a.end) < std::tie(b.newest, b.end);
  });
  eviction_plan plan;
  std::uint64_t planned_bytes = 0;
  for (const auto& s : segments) {
    if (planned_bytes >= wanted_bytes) break;
    plan[s.key] = s.end;
    planned_bytes += s.size_bytes;
  }
  return plan;
}

std::uint64_t min_free_bytes(std::int64_t configured, std::uint64_t volume_bytes) noexcept {
  constexpr std::uint64_t default_max = std::uint64_t{20} << 30U;
  return configured >= 0 ? static_cast<std::uint64_t>(configured) : std::min(volume_bytes / 10, default_max);
}

}  // namespace jackdaw::broker
