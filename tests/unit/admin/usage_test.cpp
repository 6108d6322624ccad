#include "jackdaw/admin/usage.hpp"

#include <gtest/gtest.h>

#include "jackdaw/admin/usage_advice.hpp"

namespace jackdaw::admin {
namespace {

client_usage writing_client(std::string client_id, double kib_per_second, std::string principal = "User:alice") {
  client_usage client;
  client.principal = std::move(principal);
  client.client_id = std::move(client_id);
  client.bytes_in_per_second = client.peak_record_bytes_in_per_second = kib_per_second * 1024;
  return client;
}

client_usage principal_total(std::string principal, double kib_per_second) {
  auto total = writing_client("", kib_per_second, std::move(principal));
  total.is_principal_total = true;
  return total;
}

std::string suggested_command(const client_usage& entry) {
  return entry.suggested_quota ? quota_command(*entry.suggested_quota).substr(sizeof "jackdaw quota set") : "";
}

// The client is the only one that is listed, and its principal has 1,000 KiB/s.
std::string command_for_client(const client_usage& client, cluster_usage broker = {}) {
  broker.principals = {principal_total(client.principal, 1000)};
  broker.clients = {client};
  return suggested_command(merge_usage({broker}).clients.at(0));
}

TEST(client_usage, sums_brokers_and_suggests_a_quota_for_the_busiest) {
  std::vector<cluster_usage> brokers(2);
  brokers[0].clients = {writing_client("small", 50), writing_client("a b", 40)};
  brokers[1].clients = {writing_client("a b", 20)};
  const auto first = merge_usage(brokers).clients.at(0);
  EXPECT_EQ(first.bytes_in_per_second, 60 * 1024);
  EXPECT_EQ(suggested_command(first), "--user=alice --client-id='a b' producer_byte_rate=20K");
}

TEST(client_usage, suggests_a_quota_from_the_total_of_all_topics) {
  cluster_usage broker;
  broker.clients = {writing_client("app", 50'000)};
  broker.by_topic = {writing_client("app", 40), writing_client("without-total", 30)};
  const auto rows = merge_usage({broker}).by_topic;
  EXPECT_EQ(suggested_command(rows.at(0)), "--user=alice --client-id=app producer_byte_rate=25000K");
  EXPECT_EQ(suggested_command(rows.at(1)), "");
}

TEST(client_usage, suggests_the_quota_type_of_the_current_load) {
  auto client = writing_client("app", 0);
  client.has_written = true;
  client.bytes_out_per_second = client.peak_record_bytes_out_per_second = 100 * 1024;
  EXPECT_TRUE(command_for_client(client).ends_with(" consumer_byte_rate=50K"));
  client.bytes_out_per_second += client.other_load_per_second = 500 * 1024;  // Metadata responses
  EXPECT_TRUE(command_for_client(client).ends_with(" request_percentage=5"));
}

TEST(client_usage, suggests_nothing_for_a_light_or_uncertain_load) {
  EXPECT_EQ(command_for_client(writing_client("app", 1)), "");
  cluster_usage inexact;
  inexact.max_error_per_second = 200 * 1024;
  EXPECT_EQ(command_for_client(writing_client("app", 100), inexact), "");
  cluster_usage partial;
  partial.omitted.push_back({broker_id{2}, "timed out"});
  EXPECT_EQ(command_for_client(writing_client("app", 100), partial), "");
}

TEST(client_usage, suggests_the_user_quota_for_a_client_id_that_no_quota_can_name) {
  for (const auto* client_id : {"", "app ", " app", "a\nb"}) {
    EXPECT_EQ(command_for_client(writing_client(client_id, 100)), "--user=alice producer_byte_rate=500K");
    EXPECT_EQ(command_for_client(writing_client(client_id, 100, "User:ANONYMOUS")), "");
  }
}

TEST(client_usage, finds_a_principal_that_changes_its_client_id) {
  cluster_usage broker;
  broker.principals = {principal_total("User:alice", 100), principal_total("User:batch", 900)};
  broker.clients = {writing_client("steady", 100), writing_client("pod-1", 50, "User:batch")};
  const auto report = merge_usage({broker});
  ASSERT_NE(find_distributed_load(report), nullptr);
  EXPECT_EQ(suggested_command(*find_distributed_load(report)), "--user=batch producer_byte_rate=450K");
  EXPECT_TRUE(usage_accuracy_warning(report).value_or("").contains("85%"));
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
