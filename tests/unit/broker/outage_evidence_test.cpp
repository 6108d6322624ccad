#include "entry/outage_evidence.hpp"

#include <gtest/gtest.h>

namespace jackdaw::broker {
namespace {

// As seen by broker 1.
outage_status assess(std::initializer_list<int> voters, std::initializer_list<int> brokers,
                     const std::map<int, node_report>& reports) {
  outage_evidence evidence{broker_id{1}};
  for (const int id : voters) evidence.voters.insert(broker_id{id});
  for (const int id : brokers) evidence.brokers.insert(broker_id{id});
  for (const auto& [id, report] : reports) evidence.reports.emplace(broker_id{id}, report);
  return assess_outage(evidence);
}

TEST(outage_evidence, confirms_only_if_the_unresponsive_voters_are_not_a_majority) {
  using enum node_report;
  EXPECT_EQ(assess({1, 2, 3}, {1, 2, 3}, {}).verdict, outage_verdict::unconfirmed);
  EXPECT_EQ(assess({1, 2, 3}, {1, 2, 3}, {{2, down}}).verdict, outage_verdict::confirmed);
  EXPECT_EQ(assess({4, 5, 6}, {1, 2}, {{4, no_controller}}).verdict, outage_verdict::unconfirmed);
  EXPECT_EQ(assess({4, 5, 6, 7}, {1, 2}, {{4, no_controller}, {5, down}}).verdict, outage_verdict::confirmed);
  EXPECT_EQ(assess({4, 5, 6, 7, 8}, {1, 2}, {{4, no_controller}, {5, down}}).verdict, outage_verdict::unconfirmed);
}

TEST(outage_evidence, confirms_if_no_broker_has_a_controller_and_another_node_agrees) {
  using enum node_report;
  EXPECT_EQ(assess({4, 5, 6}, {1, 2}, {{2, no_controller}}).verdict, outage_verdict::confirmed);
  EXPECT_EQ(assess({4, 5, 6}, {1}, {{4, no_controller}}).verdict, outage_verdict::confirmed);
  EXPECT_EQ(assess({4, 5, 6}, {1}, {}).verdict, outage_verdict::unconfirmed);
  EXPECT_EQ(assess({4, 5, 6}, {1, 2}, {{2, down}}).verdict, outage_verdict::unconfirmed);
}

TEST(outage_evidence, a_reported_controller_overrides_refused_connections) {
  using enum node_report;
  EXPECT_EQ(assess({4, 5, 6}, {1, 2}, {{2, has_controller}, {4, down}, {5, down}, {6, down}}),
            outage_status{outage_verdict::partitioned});
}

TEST(outage_evidence, replaces_coordinators_only_in_a_confirmed_outage) {
  using enum node_report;
  EXPECT_EQ(assess({9}, {1, 2, 3, 4}, {{2, no_controller}, {3, starting}, {9, down}}).unavailable_brokers,
            (std::set{broker_id{3}, broker_id{4}}));
  EXPECT_TRUE(assess({9}, {1, 2}, {}).unavailable_brokers.empty());
}

}  // namespace
}  // namespace jackdaw::broker
