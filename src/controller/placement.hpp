// Which brokers hold a new partition.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/random.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

struct placement_broker {
  broker_id id;
  std::string rack;    // empty: not known; all of these count as one rack
  bool active = true;  // neither fenced nor about to stop
};

// Whether the cluster creates the topic for its own use: Kafka's internal topics and the schema registry's topic.
bool is_system_topic(std::string_view name) noexcept;

// The registered brokers that are not cordoned, and as many cordoned ones as it takes to have `at_least`.
std::vector<placement_broker> brokers_for_placement(const metadata::image& image, std::int32_t at_least = 0);

struct placement {
  verdict outcome;
  std::vector<metadata::broker_list> replicas;  // one list a partition, its preferred leader first
};

// Leaders and replicas are spread evenly over brokers, the replicas of a partition over racks, and followers of one
// leader over the other brokers. Leaders are active; inactive brokers get replicas only where there are too few active
// ones.
placement place_replicas(std::span<const placement_broker> brokers, std::int32_t partitions,
                         std::int16_t replication_factor, random_source& random);

// A new partition's first state: the active replicas are in sync, and the first of them leads. Without an active
// replica there is no leader.
metadata::partition_state first_state(const metadata::image& image, const metadata::broker_list& replicas,
                                      std::size_t number);

}  // namespace jackdaw::controller
