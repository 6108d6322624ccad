#include "machine_fit.hpp"

#include <gtest/gtest.h>

namespace jackdaw::app {
namespace {

std::int64_t key_map_bytes(std::vector<std::string> overrides, std::optional<std::uint64_t> limit_bytes,
                           const config_map& dynamic = {}) {
  config_input input;
  input.overrides = std::move(overrides);
  auto config = load_broker_config(input).value().config;
  fit_memory_budgets(config, limit_bytes);
  const auto effective = effective_dynamic_config({.dynamic_default = &dynamic, .static_broker = &config.settings});
  EXPECT_TRUE(!dynamic.empty() || effective == config.dynamic);
  return effective.cleaner.dedupe_buffer_bytes;
}

TEST(machine_fit, the_default_of_the_key_map_adapts_to_the_memory_limit) {
  EXPECT_EQ(key_map_bytes({}, std::nullopt), 128 << 20);
  EXPECT_EQ(key_map_bytes({}, 2U << 30), 128 << 20);
  EXPECT_EQ(key_map_bytes({}, 128 << 20), 16 << 20);
}

TEST(machine_fit, an_explicit_size_of_the_key_map_overrides_the_memory_limit) {
  EXPECT_EQ(key_map_bytes({"log.cleaner.dedupe.buffer.size=134217728"}, 128 << 20), 128 << 20);
  EXPECT_EQ(key_map_bytes({}, 128 << 20, {{"log.cleaner.dedupe.buffer.size", "134217728"}}), 128 << 20);
}

TEST(machine_fit, the_memory_of_caches_and_background_jobs_adapts_to_the_memory_limit) {
  EXPECT_EQ(task_memory_bytes(std::nullopt), 64U << 20);
  EXPECT_EQ(task_memory_bytes(1U << 30), 64U << 20);
  EXPECT_EQ(task_memory_bytes(256 << 20), 16U << 20);
  EXPECT_EQ(task_memory_bytes(64 << 20), 8U << 20);
}

TEST(machine_fit, a_small_container_on_a_large_host_runs_few_shards) {
  EXPECT_EQ(default_shard_count(64, std::nullopt), 64U);
  EXPECT_EQ(default_shard_count(64, 2U << 30), 64U);
  EXPECT_EQ(default_shard_count(64, 128 << 20), 4U);
  EXPECT_EQ(default_shard_count(2, 16 << 20), 1U);
}

}  // namespace
}  // namespace jackdaw::app
