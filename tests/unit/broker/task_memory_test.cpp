// Background work that holds records in memory runs fewer jobs at a time in a small container.
#include "entry/shard_state.hpp"
#include "links/link_pools.hpp"
#include "test_broker.hpp"
#include "tiering/tiering_pools.hpp"

namespace jackdaw::testing {
namespace {

// Concurrent repairs, restore downloads and copies of remote segments.
std::vector<std::size_t> concurrent_jobs_with(std::size_t task_memory_bytes) {
  test_broker node(1);
  auto server = node.state(0).server();
  server.task_memory_bytes = task_memory_bytes;
  broker::node_pools pools(server, {});
  const auto& tiering = pools.features.get<broker::tiering_pools>();
  return {pools.gap_repairs.limit(), tiering.remote_restarts.limit() - broker::tiering_pools::restore_headroom,
          tiering.archive_copies.limit()};
}

TEST(task_memory, limits_concurrent_repairs_and_restores) {
  EXPECT_EQ(concurrent_jobs_with(broker::task_memory_bytes_default), (std::vector<std::size_t>{4, 16, 16}));
  EXPECT_EQ(concurrent_jobs_with(8 << 20), (std::vector<std::size_t>{1, 2, 2}));
}

TEST(task_memory, limits_the_fetches_of_a_link_with_the_default_memory) {
  link::settings settings;
  broker::link_limits limits;
  limits.apply(settings, 8 << 20, {});
  EXPECT_EQ(limits.backlog_bytes.limit(), 4U << 20);
  EXPECT_EQ(limits.memory.limit(), 64U << 20) << "a large batch must still fit";
  settings.memory_bytes = 48 << 20;
  limits.apply(settings, 8 << 20, {});
  EXPECT_EQ(limits.backlog_bytes.limit(), 24U << 20);
}

}  // namespace
}  // namespace jackdaw::testing
