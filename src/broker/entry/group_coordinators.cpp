#include "group_coordinators.hpp"

#include <vector>

#include "jackdaw/controller/excluded_brokers.hpp"
#include "jackdaw/protocol/coordinator_partition.hpp"

namespace jackdaw::broker {

std::optional<broker_id> coordinator_of(const metadata::image& image, coordinator::state_topic topic,
                                        std::string_view key, const std::set<broker_id>& unavailable) {
  const auto may_coordinate = [&](const metadata::broker_registered& b) {
    return !b.fenced && !b.shutting_down && !b.is_excluded() && !unavailable.contains(b.id);
  };
  if (const auto* found = image.find_topic(coordinator::name_of(topic))) {
    const auto partition = protocol::coordinator_partition(key, found->partition_count());
    const auto* leader = image.find_broker(found->partition(partition).leader);
    if (leader != nullptr && may_coordinate(*leader)) return leader->id;
  }
  std::vector<broker_id> serving;
  for (const auto& [id, b] : image.brokers()) {
    if (may_coordinate(*b)) serving.push_back(id);
  }
  if (serving.empty()) return std::nullopt;
  const auto count = static_cast<std::int32_t>(serving.size());
  return serving[static_cast<std::size_t>(protocol::coordinator_partition(key, count).value())];
}

std::optional<broker_id> stable_coordinator_of(const metadata::image& image, coordinator::state_topic topic,
                                               std::string_view key, const std::set<broker_id>& unavailable) {
  // All brokers must give the same response, and one that excludes no broker returns the leader.
  const auto* found = image.find_topic(coordinator::name_of(topic));
  if (found != nullptr && controller::supports_exclusion(image)) {
    for (const auto id : found->partition(protocol::coordinator_partition(key, found->partition_count())).replicas) {
      const auto* b = image.find_broker(id);
      if (b != nullptr && !b->fenced && !b->shutting_down && !unavailable.contains(id)) return id;
    }
  }
  return coordinator_of(image, topic, key, unavailable);
}

bool is_leaving(const metadata::image& image, broker_id id) {
  const auto* b = image.find_broker(id);
  return b != nullptr && b->shutting_down;
}

bool is_excluded(const metadata::image& image, broker_id id) {
  const auto* b = image.find_broker(id);
  return b != nullptr && b->is_excluded();
}

}  // namespace jackdaw::broker
