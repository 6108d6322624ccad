#include <algorithm>
#include <cstdint>
#include <limits>
#include <tuple>

#include "assignors.hpp"
#include "shared_topics.hpp"

namespace jackdaw::coordinator {
namespace {

constexpr std::int32_t nothing_yet = std::numeric_limits<std::int32_t>::max();

// Members in the order in which their ranges began until now, so that each range stays near its place; members without
// a range come last.
std::vector<std::uint32_t> in_order(const assignor_input& in, const shared_topics& shared) {
  std::vector<std::int32_t> first(in.members.size(), nothing_yet);
  for (const auto m : shared.members) {
    for (const auto& t : *in.members[m].target) {
      const auto place = place_of(in, t.topic);
      if (!place || t.partitions.empty()) continue;
      if (!std::binary_search(shared.topics.begin(), shared.topics.end(), *place)) continue;
      first[m] = std::min(first[m], t.partitions.front().value());
    }
  }
  auto order = shared.members;
  std::sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) {
    return std::tie(first[a], in.members[a].name) < std::tie(first[b], in.members[b].name);
  });
  return order;
}

}  // namespace

assignor_output assign_ranges(const assignor_input& in) {
  std::vector<const std::vector<std::uint32_t>*> order_of(in.topics.size());  // members, by topic
  const auto all = topics_by_members(in);
  std::vector<std::vector<std::uint32_t>> orders;
  orders.reserve(all.size());
  for (const auto& shared : all) {
    const auto& order = orders.emplace_back(in_order(in, shared));
    for (const auto t : shared.topics) order_of[t] = &order;
  }
  assignor_output out(in.members.size());
  for (std::size_t t = 0; t < in.topics.size(); ++t) {
    if (order_of[t] == nullptr) continue;
    const auto& topic = in.topics[t];
    const auto members = static_cast<std::int32_t>(order_of[t]->size());
    const std::int32_t each = topic.partition_count / members;
    const std::int32_t larger = topic.partition_count % members;  // so many get one more
    std::int32_t next = 0;
    for (std::int32_t i = 0; i < members && next < topic.partition_count; ++i) {
      const std::int32_t end = next + each + (i < larger ? 1 : 0);
      for (; next < end; ++next) give(out[(*order_of[t])[static_cast<std::size_t>(i)]], topic.id, next);
    }
  }
  return out;
}

}  // namespace jackdaw::coordinator
