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
    usage_hints hints{};
  };
  std::vector<client> clients;
  clients.reserve(static_cast<std::size_t>(state.range(0)));
  for (std::int64_t i = 0; i < state.range(0); ++i) clients.push_back({"order-service-" + std::to_string(i)});
  const std::string principal = "User:orders";
  const std::string address = "10.0.0.1:50000";
  const std::string software = "librdkafka";
  const usage_source source{address, software, software};
  const uuid topic{1, 2};
  shard_usage usage;
  std::size_t next = 0;
  for ([[maybe_unused]] auto iteration : state) {
    auto& c = clients[next];
    request_topics topics;
    topics.add({.topic = topic, .in = 900});
    usage.count({principal, c.id}, source, {.bytes_in = 1000, .requests = 1}, topics, {}, c.hints);
    if (++next == clients.size()) next = 0;
  }
}
BENCHMARK(count_request_usage)->Arg(50)->Arg(100'000);

}  // namespace
}  // namespace jackdaw::broker
