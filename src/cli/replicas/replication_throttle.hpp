// A limit to what moving replicas takes of the network: Kafka's settings for it, on brokers and on topics.
#pragma once

#include "reassignments.hpp"

namespace jackdaw::cli {

// Replicas that leave and replicas that come, each broker at most so many bytes per second each way.
void throttle_moves(context& ctx, const std::vector<partition_move>& moves, std::uint64_t bytes_per_second);

struct throttle {
  std::vector<broker_id> brokers;
  std::vector<std::string> topics;
  std::int64_t bytes_per_second = 0;  // the lowest of the brokers'
  bool is_set() const noexcept { return !brokers.empty() || !topics.empty(); }
};
throttle find_throttle(context& ctx);
void remove_throttle(context& ctx, const throttle& found);

}  // namespace jackdaw::cli
