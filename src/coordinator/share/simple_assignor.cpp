#include "simple_assignor.hpp"

#include <algorithm>

namespace jackdaw::coordinator {

share_assignment assign_shares(const metadata::image& image, const stored_share_group& group) {
  std::vector<const metadata::share_member*> members;
  members.reserve(group.members().size());
  for (const auto& [id, m] : group.members()) members.push_back(m.get());
  return assign_shares(image, members);
}

share_assignment assign_shares(const metadata::image& image,
                               const std::vector<const metadata::share_member*>& members) {
  share_assignment all;
  std::map<std::string_view, std::vector<share_assignment::mapped_type*>> subscribers;
  for (const auto* m : members) {
    auto& assigned = all.try_emplace(all.end(), m->member_id)->second;
    for (const auto& topic : m->topics) subscribers[topic].push_back(&assigned);
  }
  // Without it all topics with few partitions would go to the first members.
  std::size_t turn = 0;
  for (const auto& [name, lists] : subscribers) {
    const auto* topic = image.find_topic(name);
    if (topic == nullptr || topic->partition_count() == 0) continue;
    const auto partitions = static_cast<std::size_t>(topic->partition_count());
    const std::size_t pairs = std::max(partitions, lists.size());
    for (std::size_t i = 0; i < pairs; ++i) {
      auto& theirs = *lists[(turn + i) % lists.size()];
      if (theirs.empty() || theirs.back().topic != topic->id()) theirs.push_back({topic->id(), {}});
      theirs.back().partitions.emplace_back(static_cast<std::int32_t>(i % partitions));
    }
    turn += pairs;
  }
  for (auto& [id, topics] : all) {
    std::sort(topics.begin(), topics.end(), [](const auto& a, const auto& b) { return a.topic < b.topic; });
    for (auto& t : topics) std::sort(t.partitions.begin(), t.partitions.end());
  }
  return all;
}

}  // namespace jackdaw::coordinator
