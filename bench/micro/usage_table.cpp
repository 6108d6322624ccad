// What a Produce request spends on the usage tables.
#include "../../src/broker/clients/usage_table.hpp"

#include <benchmark/benchmark.h>

#include <string>
#include <vector>

namespace jackdaw::broker {
namespace {

// The argument is the number of clients, which take turns. With 100,000, every request replaces two entries.
void count_request_usage(benchmark::State& state) {
  struct client {
    std::string id;
    usage_hint total{};
    usage_hint topic{};
  };
  std::vector<client> clients;
  for (std::int64_t i = 0; i < state.range(0); ++i) clients.push_back({"order-service-" + std::to_string(i)});
  const std::string address = "10.0.0.1:50000";
  const std::string software = "librdkafka";
  const usage_source source{address, software, software};
  const usage_counts counts{.bytes_in = 1000, .requests = 1};
  shard_usage usage;
  std::size_t next = 0;
  for ([[maybe_unused]] auto iteration : state) {
    auto& c = clients[next];
    usage.clients.add({"User:orders", c.id}, source, counts, {}, c.total);
    usage.topics.add({"User:orders", c.id}, source, counts, {}, c.topic);
    if (++next == clients.size()) next = 0;
  }
}
BENCHMARK(count_request_usage)->Arg(50)->Arg(100'000);

}  // namespace
}  // namespace jackdaw::broker
