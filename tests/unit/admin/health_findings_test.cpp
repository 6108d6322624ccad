#include "jackdaw/admin/health_findings.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

TEST(health_findings, partitions_are_summarized_by_their_worst_problem) {
  const broker_id a{1};
  const broker_id b{2};
  const broker_id c{3};
  statistics measured;
  measured.cluster.up = {a, b};
  measured.degraded = {{{"x", partition_id{0}, a, {c, a, b}, {a, b}, {}}, 900},
                       {{"y", partition_id{0}, a, {a, b, broker_id{4}}, {a, b}, {}}, 100},
                       {{"moving", partition_id{0}, a, {a, b}, {a}, {}, {}, {}, {b}}, 1},
                       {{"lost", partition_id{0}, broker_id{}, {c}, {c}, {}}, 2}};
  const auto found = degraded_findings(measured);
  ASSERT_EQ(found.size(), 3U);
  EXPECT_EQ(found[0].problem, "offline");
  EXPECT_EQ(found[0].severity, finding_severity::critical);
  EXPECT_EQ(found[1].resources, std::vector<std::string>{"moving"});
  EXPECT_EQ(found[1].severity, finding_severity::info);
  EXPECT_EQ(found[2].severity, finding_severity::warning);
  EXPECT_EQ(found[2].found.what, "1000 partitions under-replicated");
  EXPECT_EQ(found[2].found.why, "for 900 of them, broker 3 is down");
}

TEST(health_findings, a_broker_with_an_offline_partition_must_be_restarted) {
  const broker_id a{1};
  const broker_id c{3};
  statistics measured;
  measured.cluster.up = {a};
  measured.cluster.down = {c};
  measured.degraded = {{{"replicated", partition_id{0}, a, {a, c}, {a}, {}}, 1}};
  const auto advises = [](const health_finding& f, const char* text) {
    return f.found.way_out.find(text) != std::string::npos;
  };
  EXPECT_TRUE(advises(broker_findings(measured).at(0), "decommission 3"));
  EXPECT_TRUE(advises(degraded_findings(measured).at(0), "decommission 3"));
  measured.degraded.push_back({{"single", partition_id{0}, broker_id{}, {c}, {c}, {}}, 1});
  for (const auto& f : {broker_findings(measured).at(0), degraded_findings(measured).at(1)}) {
    EXPECT_TRUE(advises(f, "broker 3 and restart it")) << f.problem;
    EXPECT_FALSE(advises(f, "decommission")) << f.problem;
  }
}

TEST(health_findings, distinguishes_stuck_lagging_and_inactive_groups) {
  statistics measured;
  const auto add = [&measured](std::string name, std::int32_t members, std::optional<consumer_lag> lag) {
    measured.groups.push_back({std::move(name), "classic", "consumer", {}, members, 1, lag});
  };
  for (int i = 1; i <= 7; ++i) add(std::to_string(i), 1, consumer_lag{1, 600.0 * i, 1});
  add("slow", 1, consumer_lag{1, 400, 0});
  add("stopped", 0, consumer_lag{1, 400, 1});
  add("reset", 0, consumer_lag{1, 350, 0});
  add("busy", 1, consumer_lag{1'000'000, 4, 0});
  add("unknown", 1, std::nullopt);
  const auto found = client_findings(measured);
  ASSERT_EQ(found.size(), 3U);
  EXPECT_EQ(found[0].found.what, "7 groups stuck");
  EXPECT_TRUE(found[0].found.why.ends_with("70 minutes"));
  EXPECT_NE(found[0].found.way_out.find("at or after the committed offset"), std::string::npos);
  EXPECT_EQ(found[0].resources, (std::vector<std::string>{"7", "6", "5", "4", "3"}));
  EXPECT_EQ(found[1].resources, std::vector<std::string>{"slow"});
  EXPECT_EQ(found[2].resources, (std::vector<std::string>{"stopped", "reset"}));
  EXPECT_EQ(found[2].severity, finding_severity::info);
}

TEST(health_findings, reports_only_long_transactions) {
  statistics measured;
  topic_usage usage;
  for (const double seconds : {60.0, 1000.0}) {
    usage.open_transaction_seconds = seconds;
    measured.topics.emplace_back().usage = usage;
  }
  const auto found = client_findings(measured);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].found.what, "1 topic blocked by a transaction");
}

}  // namespace
}  // namespace jackdaw::admin
