#include "replaced_disk_recovery.hpp"

#include <algorithm>
#include <chrono>

#include "jackdaw/metadata/replica_places.hpp"
#include "jackdaw/protocol/messages/elect_leaders.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

bool waits_for_replaced_disk(const metadata::image& image, const metadata::partition_state& state) {
  if (!state.isr.empty() || !state.elr.empty() || state.last_known_elr.size() < 2) return false;
  const auto* last_leader = image.find_broker(state.last_known_elr[0]);
  return last_leader != nullptr && !metadata::has_its_directory(state, *last_leader);
}

}  // namespace

void replaced_disk_recovery::start(world& w) {
  w.time().after(std::chrono::seconds(5), [this, &w] { start(w); });
  if (!std::ranges::all_of(w.nodes(), [](const auto& n) { return n->served_for() > std::chrono::seconds(1); })) return;
  protocol::elect_leaders_request request;
  request.election_type = 1;  // unclean
  auto& topics = request.topic_partitions.emplace();
  for (const auto& t : w.topics()) {
    for (std::int32_t p = 0; p < t.partitions; ++p) {
      const auto* state = w.newest_image()->find_partition(t.id, partition_id{p});
      if (state == nullptr || !waits_for_replaced_disk(*w.newest_image(), *state)) continue;
      if (topics.empty() || topics.back().topic != t.name) topics.emplace_back().topic = t.name;
      topics.back().partitions.emplace_back(p);
    }
  }
  if (topics.empty()) return;
  if (!operator_) operator_ = std::make_unique<client>(w.time(), w.net(), w.next_client());
  operator_->call<protocol::elect_leaders_response>(w.brokers().front()->id(), 2, request, std::chrono::seconds(5),
                                                    [](const protocol::elect_leaders_response*) {});
}

}  // namespace jackdaw::sim
