#include "topics/upload_problem.hpp"

#include <gtest/gtest.h>

#include "jackdaw/admin/topic_safeguards.hpp"

namespace jackdaw::admin {
namespace {

std::string upload_problem_with(const broker_activity& report, std::int32_t leader = 1) {
  net::topic_metadata topic;
  topic.name = "orders";
  auto& partition = topic.partitions.emplace_back();
  partition.id = partition_id{0};
  partition.leader = broker_id{leader};
  return upload_problem_of(topic, {{broker_id{1}, report}});
}

broker_activity report_with_delayed(const std::vector<std::string>& topics) {
  broker_activity report;
  auto& delayed = report.delayed.emplace();
  for (const auto& topic : topics) delayed.add(topic);
  return report;
}

TEST(upload_problem, ignores_the_uploads_of_other_topics) {
  auto report = report_with_delayed({"logs"});
  report.store.failing_uploads = 1;
  EXPECT_EQ(upload_problem_with(report), "");
}

TEST(upload_problem, reports_a_backlog_without_an_error) {
  EXPECT_EQ(upload_problem_with(report_with_delayed({"orders"})), "the topic's uploads are behind on broker 1");
}

TEST(upload_problem, assumes_that_a_truncated_list_has_the_topic) {
  std::vector<std::string> topics;
  for (std::size_t i = 0; i <= delayed_uploads::topics_max; ++i) topics.push_back(std::to_string(i));
  EXPECT_NE(upload_problem_with(report_with_delayed(topics)), "");
}

TEST(upload_problem, needs_a_report_from_every_leader) {
  EXPECT_TRUE(upload_problem_with({}).ends_with("older than 0.6.0"));
  EXPECT_EQ(upload_problem_with(report_with_delayed({}), 2), "broker 2 did not report its uploads");
  EXPECT_EQ(upload_problem_with(report_with_delayed({}), -1), "partition 0 has no leader");
}

TEST(upload_problem, replaces_the_promise_of_a_restore) {
  topic_safeguards safeguards{false, 86'400'000};
  EXPECT_TRUE(describe_undo(safeguards).starts_with("The records can be restored"));
  safeguards.upload_problem = "partition 0 has no leader";
  EXPECT_TRUE(describe_undo(safeguards).starts_with("This can be permanent: partition 0 has no leader."));
}

}  // namespace
}  // namespace jackdaw::admin
