#include "clients/usage_table.hpp"

#include <gtest/gtest.h>

#include <map>

namespace jackdaw::testing {
namespace {

class usage_tables : public ::testing::Test {
 protected:
  void send(const std::string& client_id, std::uint64_t bytes) {
    table_.add({"User:alice", client_id}, {address_, software_, software_}, {.bytes_in = bytes, .requests = 1}, now_,
               hint_);
  }
  std::map<std::string, broker::usage_counts> counts() {
    std::map<std::string, broker::usage_counts> out;
    for (const auto* entry : table_.entries(now_)) out[entry->client_id] = entry->recent();
    return out;
  }

  broker::usage_table table_;
  broker::usage_hint hint_;
  time_point now_{};
  std::string address_ = "10.0.0.1:5";
  std::string software_ = "test";
};

TEST_F(usage_tables, are_exact_while_the_clients_fit) {
  for (int i = 0; i < 3000; ++i) send(std::to_string(i % 1000), 10);
  EXPECT_EQ(counts().size(), 1000u);
  EXPECT_EQ(counts()["7"].bytes_in, 30u);
  EXPECT_EQ(table_.max_error(), 0u);
}

TEST_F(usage_tables, keep_the_error_bound_among_100000_short_lived_clients) {
  std::map<std::string, std::uint64_t> loads;
  std::uint64_t total = 0;
  const auto send_and_count = [&](const std::string& client_id, std::uint64_t bytes) {
    send(client_id, bytes);
    loads[client_id] += bytes + protocol::load_per_request;
    total += bytes + protocol::load_per_request;
  };
  for (std::uint64_t i = 0; i < 100'000; ++i) {
    now_ += std::chrono::microseconds(150);  // into the second window
    send_and_count("short-" + std::to_string(i), i * 7919 % 5000);
    if (i % 10 == 0) send_and_count("steady-" + std::to_string(i % 1700), i % 1700 * 20);
    if (i > 50'000 && i % 20 == 0) send_and_count("flood", 20'000);
  }
  auto found = counts();
  EXPECT_LE(found.size(), broker::usage_table::default_capacity);
  EXPECT_LE(table_.max_error(), total * 4 / broker::usage_table::default_capacity);
  EXPECT_GE(found["flood"].load(), loads["flood"] * 99 / 100);
  for (const auto& [client_id, load] : loads) {
    ASSERT_LE(found[client_id].load(), load) << client_id;
    ASSERT_LE(load - found[client_id].load(), table_.max_error()) << client_id;
  }
}

TEST_F(usage_tables, keep_an_idle_client_without_its_counts) {
  send("idle", 10);
  now_ += broker::usage_table::window;
  EXPECT_EQ(counts().at("idle").bytes_in, 10u);
  now_ += broker::usage_table::window;
  EXPECT_EQ(counts().at("idle").bytes_in, 0u);
}

TEST_F(usage_tables, evict_a_formerly_heavy_client) {
  send("former", 1'000'000'000);
  now_ += 2 * broker::usage_table::window;
  for (int i = 0; i < 1024; ++i) send(std::to_string(i), 1);
  EXPECT_FALSE(counts().contains("former"));
}

TEST_F(usage_tables, truncate_long_client_ids_between_characters) {
  send(std::string(254, 'x') + "ä", 1);
  EXPECT_EQ(table_.entries(now_).at(0)->client_id, std::string(254, 'x'));
  EXPECT_TRUE(table_.entries(now_).at(0)->is_truncated);
}

TEST_F(usage_tables, count_a_principal_exactly_when_its_client_ids_are_evicted) {
  broker::shard_usage usage;
  for (std::uint64_t i = 0; i < 100'000; ++i) {
    broker::request_topics topics;
    if (i % 2 == 0) topics.add({.topic = uuid{1, 2}, .in = 60});
    broker::usage_hints hints;
    usage.count({"User:batch", std::to_string(i)}, {address_, software_, software_}, {.bytes_in = 100, .requests = 1},
                topics, now_, hints);
  }
  const auto total = usage.principals.entries(now_).at(0)->recent();
  EXPECT_EQ(total.bytes_in, 100'000u * 100);
  EXPECT_EQ(total.record_bytes_in, 50'000u * 60);
  EXPECT_EQ(total.other_load, total.load() / 2);
}

}  // namespace
}  // namespace jackdaw::testing
