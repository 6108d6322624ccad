// The time to plan for 100 brokers and 200,000 replicas. The goal is under 2 s.
#include "jackdaw/placement/cluster_plan.hpp"

#include <benchmark/benchmark.h>

#include <algorithm>

#include "jackdaw/base/random.hpp"

namespace {

using namespace jackdaw;
using namespace jackdaw::placement;

constexpr std::int32_t broker_count = 100;
constexpr std::int64_t capacity = std::int64_t{4} << 40;

// The first 30 brokers have larger partitions, and the brokers from `filled` on are empty. There are four racks.
void fill(std::vector<plan_broker>& brokers, std::vector<plan_partition>& partitions, std::int32_t per_topic,
          std::int32_t filled) {
  random_source random(1);
  for (std::int32_t b = 0; b < broker_count; ++b)
    brokers.push_back(
        {.id = broker_id{b}, .rack = std::to_string(b % 4), .directories = {{"/data", "", capacity, capacity}}});
  for (std::int32_t n = 0; n < 66'667; ++n) {
    plan_partition p{"topic-" + std::to_string(n / per_topic), partition_id{n % per_topic}, {}, {}};
    const auto bytes = static_cast<std::int64_t>(random.below(n % filled < 30 ? 3000 : 1000) << 20);
    for (std::int32_t r = 0; r < 3; ++r) {
      const std::int32_t b = (n + r) % filled;
      p.replicas.emplace_back(b);
      p.logs.push_back({broker_id{b}, "/data", bytes});
      *brokers[static_cast<std::size_t>(b)].directories[0].free_bytes -= bytes;
    }
    p.in_sync = p.replicas;
    p.bytes_per_second = bytes >> 14;
    partitions.push_back(std::move(p));
  }
}

void balance(benchmark::State& state) {
  std::vector<plan_broker> brokers;
  std::vector<plan_partition> partitions;
  fill(brokers, partitions, static_cast<std::int32_t>(state.range(0)), static_cast<std::int32_t>(state.range(1)));
  for ([[maybe_unused]] auto iteration : state) {
    const auto plan = plan_cluster(brokers, partitions, {.replicas = {}, .is_even = true});
    std::size_t moves = 0;
    for (const auto& stage : plan->stages) moves += stage.size();
    const auto [least, most] = std::ranges::minmax(plan->brokers, {}, &broker_usage::bytes_after);
    state.counters["moves"] = static_cast<double>(moves);
    state.counters["obstacles"] = static_cast<double>(plan->obstacles.size());
    state.counters["points_apart"] = 100.0 * static_cast<double>(most.bytes_after - least.bytes_after) / capacity;
  }
}
BENCHMARK(balance)
    ->ArgNames({"partitions_per_topic", "filled_brokers"})
    ->ArgsProduct({{1, 100, 10'000}, {100, 92}})
    ->Unit(benchmark::kMillisecond);

// The fullest disk is at 95%. With three filled brokers, each of their disks has 66,667 replicas.
void relieve_nearly_full_disks(benchmark::State& state) {
  std::vector<plan_broker> brokers;
  std::vector<plan_partition> partitions;
  fill(brokers, partitions, 100, static_cast<std::int32_t>(state.range(0)));
  const auto used = [](const plan_broker& b) { return capacity - *b.directories[0].free_bytes; };
  const std::int64_t disk_bytes = used(*std::ranges::max_element(brokers, {}, used)) / 95 * 100;
  for (auto& b : brokers) {
    b.directories[0].free_bytes = disk_bytes - used(b);
    b.directories[0].capacity_bytes = disk_bytes;
  }
  for ([[maybe_unused]] auto iteration : state) {
    const auto plan = plan_cluster(brokers, partitions, {.replicas = {}, .relieves_disks = true});
    std::size_t moves = 0;
    for (const auto& stage : plan->stages) moves += stage.size();
    state.counters["moves"] = static_cast<double>(moves);
    state.counters["obstacles"] = static_cast<double>(plan->obstacles.size());
  }
}
BENCHMARK(relieve_nearly_full_disks)->ArgName("filled_brokers")->Arg(3)->Arg(92)->Unit(benchmark::kMillisecond);

}  // namespace
