#include "jackdaw/admin/replication_factor.hpp"
#include <gtest/gtest.h>

namespace jackdaw::admin {

namespace {

broker_ids first_brokers(int count) {
  broker_ids ids;
  for (int id = 1; id <= count; ++id) ids.emplace_back(id);
  return ids;
}

std::string factor_warnings(int from, int to, std::optional<std::size_t> min_in_sync, int lagging = 0) {
  net::topic_metadata topic;
  topic.partitions.emplace_back().in_sync = first_brokers(from - lagging);
  std::string text;
  for (const auto& warning :
       replication_warnings(topic, {{"t", partition_id{0}, first_brokers(from), first_brokers(to)}}, min_in_sync))
    text += warning;
  return text;
}

TEST(replication_factor, a_safe_change_has_no_warning) {
  EXPECT_EQ(factor_warnings(2, 3, 2), "");
  EXPECT_EQ(factor_warnings(4, 3, 2, 1), "");
  EXPECT_EQ(factor_warnings(1, 2, 1), "");
  EXPECT_EQ(factor_warnings(1, 3, 2), "");
}

TEST(replication_factor, warns_of_lower_durability_or_availability) {
  const std::pair<std::string, const char*> cases[] = {
      {factor_warnings(3, 2, 3), "below min.insync.replicas (3)"},
      {factor_warnings(3, 2, 2), "whenever one replica is offline"},
      {factor_warnings(3, 1, 1), "With one replica"},
      {factor_warnings(3, 2, std::nullopt), "could not be checked"},
      {factor_warnings(3, 2, 1, 2), "keeps replicas that are not in sync"}};
  for (const auto& [text, expected] : cases)
    EXPECT_NE(text.find(expected), std::string::npos) << expected << ": " << text;
}

}  // namespace

}  // namespace jackdaw::admin
