#include "placement.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <tuple>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/controller/topic_names.hpp"

namespace jackdaw::controller {
namespace {

using protocol::error_code;

struct candidate {
  const placement_broker* broker;
  std::size_t rack;  // counted from 0
  std::int32_t leaders = 0;
  std::int32_t replicas = 0;
};

class placer {
 public:
  placer(std::span<const placement_broker> brokers, random_source& random) : random_(random) {
    std::map<std::string_view, std::size_t> racks;
    for (const placement_broker& b : brokers)
      candidates_.push_back({&b, racks.try_emplace(b.rack, racks.size()).first->second});
    rack_uses_.resize(racks.size());
  }

  metadata::broker_list place(std::int16_t replication_factor) {
    JD_ASSERT(replication_factor > 0 && static_cast<std::size_t>(replication_factor) <= candidates_.size(),
              replication_factor, candidates_.size());
    std::vector<broker_id> chosen;
    std::fill(rack_uses_.begin(), rack_uses_.end(), 0);
    while (chosen.size() < static_cast<std::size_t>(replication_factor)) {
      candidate& c = chosen.empty() ? best_leader() : best_follower(chosen);
      if (chosen.empty()) ++c.leaders;
      ++c.replicas;
      ++rack_uses_[c.rack];
      chosen.push_back(c.broker->id);
    }
    return metadata::broker_list(std::span<const broker_id>(chosen));
  }

  // After place() the brokers that may lead do so equally often, give or take one.
  void check() const {
    std::int32_t least = std::numeric_limits<std::int32_t>::max();
    std::int32_t most = 0;
    for (const candidate& c : candidates_) {
      JD_ASSERT(c.leaders <= c.replicas, c.broker->id.value(), c.leaders, c.replicas);
      JD_ASSERT(c.broker->active || c.leaders == 0, c.broker->id.value(), c.leaders);
      if (c.broker->active) least = std::min(least, c.leaders);
      most = std::max(most, c.leaders);
    }
    JD_ASSERT(most - least <= 1, most, least, candidates_.size());
  }

 private:
  candidate& best_leader() {
    return best([](const candidate& c) { return c.broker->active; },
                [](const candidate& c) { return std::tuple(c.leaders, c.replicas); });
  }
  candidate& best_follower(const std::vector<broker_id>& chosen) {
    return best(
        [&](const candidate& c) { return std::find(chosen.begin(), chosen.end(), c.broker->id) == chosen.end(); },
        [&](const candidate& c) { return std::tuple(!c.broker->active, rack_uses_[c.rack], c.replicas); });
  }

  // The allowed candidate with the least cost; among equals a random one, so that followers of one leader differ.
  template <class Allowed, class Cost>
  candidate& best(Allowed allowed, Cost cost) {
    candidate* found = nullptr;
    std::uint64_t equals = 0;
    for (candidate& c : candidates_) {
      if (!allowed(c)) continue;
      if (found == nullptr || cost(c) < cost(*found)) {
        found = &c;
        equals = 1;
      } else if (cost(c) == cost(*found) && random_.one_in(++equals)) {
        found = &c;
      }
    }
    JD_ASSERT(found != nullptr, candidates_.size());
    return *found;
  }

  random_source& random_;
  std::vector<candidate> candidates_;
  std::vector<std::int32_t> rack_uses_;  // of the partition being placed
};

}  // namespace

bool is_system_topic(std::string_view name) noexcept { return is_internal_topic(name) || name == "_schemas"; }

std::vector<placement_broker> brokers_for_placement(const metadata::image& image, std::int32_t at_least) {
  std::vector<placement_broker> out;
  std::vector<placement_broker> cordoned;
  for (const auto& [id, b] : image.brokers()) {
    auto& list = is_cordoned(image, id) ? cordoned : out;
    list.push_back({id, b->rack.value_or(std::string()), !b->fenced && !b->shutting_down});
  }
  std::ranges::stable_partition(cordoned, &placement_broker::active);
  for (const auto& b : cordoned) {
    if (std::ssize(out) < at_least) out.push_back(b);
  }
  return out;
}

placement place_replicas(std::span<const placement_broker> brokers, std::int32_t partitions,
                         std::int16_t replication_factor, random_source& random) {
  const std::string unable = "Unable to replicate the partition " + std::to_string(replication_factor) + " time(s): ";
  if (replication_factor < 1)
    return {refuse(error_code::invalid_replication_factor, unable + "the replication factor must be positive."), {}};
  if (std::none_of(brokers.begin(), brokers.end(), [](const placement_broker& b) { return b.active; }))
    return {refuse(error_code::invalid_replication_factor,
                   unable + "All brokers are currently fenced, or have all their log directories cordoned."),
            {}};
  if (static_cast<std::size_t>(replication_factor) > brokers.size())
    return {refuse(error_code::invalid_replication_factor,
                   unable + "The target replication factor of " + std::to_string(replication_factor) +
                       " cannot be reached because only " + std::to_string(brokers.size()) +
                       " broker(s) are registered or some brokers have all their log directories cordoned."),
            {}};

  JD_ASSERT(partitions > 0, partitions);
  placement out;
  placer p(brokers, random);
  out.replicas.reserve(static_cast<std::size_t>(partitions));
  for (std::int32_t i = 0; i < partitions; ++i) out.replicas.push_back(p.place(replication_factor));
  p.check();
  return out;
}

metadata::partition_state first_state(const metadata::image& image, const metadata::broker_list& replicas,
                                      std::size_t number) {
  JD_ASSERT(!replicas.empty());
  metadata::partition_state state;
  state.replicas = replicas;
  std::vector<broker_id> in_sync;
  for (const broker_id id : replicas) {
    const auto* b = image.find_broker(id);
    if (b == nullptr) continue;
    if (!b->fenced && !b->shutting_down) in_sync.push_back(id);
    // Else the replica would seem to be in a directory that the broker lacks.
    if (!b->missing_directories.empty() && !b->directories.empty())
      state.directories.set(id, b->directories[number % b->directories.size()]);
  }
  const auto is_excluded = [&image](broker_id id) { return image.find_broker(id)->is_excluded(); };
  if (!in_sync.empty()) state.leader = *std::ranges::min_element(in_sync, {}, is_excluded);
  state.isr = metadata::broker_list(std::span<const broker_id>(in_sync));
  return state;
}

}  // namespace jackdaw::controller
