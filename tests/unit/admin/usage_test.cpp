#include "jackdaw/admin/usage.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

client_usage writing_client(std::string client_id, double bytes_per_second) {
  client_usage client;
  client.principal = "User:alice";
  client.client_id = std::move(client_id);
  client.bytes_in_per_second = client.peak_bytes_in_per_second = bytes_per_second;
  client.has_written = true;
  return client;
}

TEST(client_usage, sums_brokers_and_suggests_a_quota_for_the_busiest) {
  std::vector<cluster_usage> brokers(2);
  brokers[0].clients = {writing_client("small", 5000), writing_client("a b", 4096)};
  brokers[1].clients = {writing_client("a b", 2048)};
  const auto first = merge_usage(brokers).clients.at(0);
  EXPECT_EQ(first.bytes_in_per_second, 6144);
  EXPECT_TRUE(quota_command(suggest_quota(first).value()).ends_with(" --client-id='a b' producer_byte_rate=2K"));
}

TEST(client_usage, suggests_no_quota_that_would_throttle_every_client) {
  auto client = writing_client("", 4096);
  EXPECT_TRUE(suggest_quota(client));
  client.principal = "User:ANONYMOUS";
  EXPECT_FALSE(suggest_quota(client));
}

TEST(client_usage, last_use_is_unknown_without_a_report_from_every_replica) {
  net::topic_metadata topic;
  topic.partitions.emplace_back().replicas = {broker_id{1}, broker_id{2}};
  cluster_usage report;
  report.last_start_ms = 7;
  report.reported = {broker_id{1}};
  EXPECT_EQ(observed_since_ms(report, topic), std::nullopt);
  report.reported.insert(broker_id{2});
  EXPECT_EQ(observed_since_ms(report, topic), 7);
}

}  // namespace
}  // namespace jackdaw::admin
