// What becomes of partitions when brokers come and go.
#include "jackdaw/controller/walks.hpp"

#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

metadata::broker_list replicas(std::initializer_list<std::int32_t> list) {
  return metadata::broker_list(std::span<const broker_id>(broker_ids(list)));
}

class walks : public ::testing::Test {
 protected:
  walks() { c_.brokers(3); }
  std::string now(const std::string& topic = "t", std::int32_t p = 0) const { return text(c_.state(topic, p)); }

  walking_cluster c_;
};

TEST_F(walks, fencing_is_one_record_and_its_partitions_follow) {
  c_.topic("t", 1, replicas({1, 2, 3}));
  const auto decided = fence_broker(c_.image(), broker_id(1), c_.epoch_of(1));
  const std::vector<metadata::record> expected{metadata::broker_changed{broker_id(1), c_.epoch_of(1), true, false}};
  EXPECT_TRUE(decided.reply.ok());
  EXPECT_TRUE(decided.records == expected);
  c_.apply(decided.records);
  EXPECT_TRUE(fence_broker(c_.image(), broker_id(1), c_.epoch_of(1)).records.empty());
  const auto before = c_.state("t");
  EXPECT_EQ(c_.walk(), (std::vector<std::size_t>{1}));
  EXPECT_EQ(now(), "leader 2 isr 2,3");
  EXPECT_EQ(c_.state("t").leader_epoch, before.leader_epoch + 1);
  EXPECT_EQ(c_.state("t").partition_epoch, before.partition_epoch + 1);
  EXPECT_TRUE(c_.walk().empty()) << "walking again changes nothing";
}

TEST_F(walks, only_the_process_that_registered_last_is_fenced) {
  EXPECT_EQ(fence_broker(c_.image(), broker_id(1), broker_epoch(5)).reply.code,
            protocol::error_code::stale_broker_epoch);
  EXPECT_EQ(fence_broker(c_.image(), broker_id(9), broker_epoch(5)).reply.code,
            protocol::error_code::broker_id_not_registered);
}

TEST_F(walks, new_leaders_come_before_smaller_isrs) {
  c_.topic("a", 3, replicas({2, 1, 3})).topic("b", 3, replicas({1, 2, 3}));
  c_.apply(fence_broker(c_.image(), broker_id(1), c_.epoch_of(1)).records);
  const auto first = reconcile_partitions(c_.image(), c_.config_, {}, {.changes = 2});
  ASSERT_EQ(first.records.size(), 2U);
  for (const auto& r : records_of<metadata::partition_changed>(first.records)) EXPECT_EQ(r.topic, c_.id_of("b"));
  ASSERT_TRUE(first.reply.next);
  EXPECT_FALSE(first.reply.next->leaders_are_done);
  EXPECT_EQ(first.reply.next->at, (partition_cursor{c_.id_of("b"), partition_id(2)}));
  EXPECT_EQ(c_.walk({.changes = 2}), (std::vector<std::size_t>{2, 1, 2, 1}));
  EXPECT_EQ(now("a", 2), "leader 2 isr 2,3");
  EXPECT_EQ(c_.state("a", 2).leader_epoch, leader_epoch(0)) << "the same leader goes on";
  EXPECT_EQ(now("b", 2), "leader 2 isr 2,3");
}

TEST_F(walks, steps_end_after_so_many_partitions_too) {
  c_.topic("a", 5, replicas({2, 1})).topic("b", 5, replicas({1, 2}));
  c_.apply(fence_broker(c_.image(), broker_id(1), c_.epoch_of(1)).records);
  EXPECT_EQ(c_.walk({.changes = 1000, .partitions = 3}), (std::vector<std::size_t>{1, 3, 1, 3, 2}));
  EXPECT_EQ(now("a", 4), "leader 2 isr 2");
  EXPECT_EQ(now("b", 4), "leader 2 isr 2");
}

TEST_F(walks, a_controller_that_begins_anew_finishes_what_another_began) {
  c_.topic("t", 7, replicas({1, 2, 3}));
  c_.apply(fence_broker(c_.image(), broker_id(1), c_.epoch_of(1)).records);
  c_.apply(reconcile_partitions(c_.image(), c_.config_, {}, {.changes = 3}).records);
  EXPECT_EQ(c_.walk(), (std::vector<std::size_t>{4}));
}

TEST_F(walks, topics_that_go_while_it_walks_are_no_trouble) {
  c_.topic("a", 3, replicas({1, 2})).topic("b", 3, replicas({1, 2}));
  c_.apply(fence_broker(c_.image(), broker_id(1), c_.epoch_of(1)).records);
  const auto first = reconcile_partitions(c_.image(), c_.config_, {}, {.changes = 2});
  c_.apply(first.records).apply({metadata::topic_deleted{c_.id_of("a")}});
  EXPECT_EQ(reconcile_partitions(c_.image(), c_.config_, *first.reply.next, {}).records.size(), 3U);
}

TEST_F(walks, the_last_one_stays_in_sync_and_leads_again) {
  c_.topic("t", 1, replicas({1, 2}));
  c_.fence(2);
  EXPECT_EQ(now(), "leader 1 isr 1");
  c_.fence(1);
  EXPECT_EQ(now(), "leader -1 isr 1");
  c_.unfence(2);
  EXPECT_EQ(now(), "leader -1 isr 1") << "broker 2 lacks what broker 1 acknowledged alone";
  c_.unfence(1);
  EXPECT_EQ(now(), "leader 1 isr 1");
}

TEST_F(walks, where_records_may_be_lost_anybody_leads) {
  c_.topic("t", 1, replicas({1, 2}))
      .config(metadata::config_resource::topic, "t", "unclean.leader.election.enable", "true");
  c_.fence(2).fence(1);
  c_.unfence(2);
  EXPECT_EQ(now(), "leader 2 isr 2 recovering");
}

TEST_F(walks, unclean_election_is_allowed_for_the_cluster_or_by_the_server) {
  c_.topic("t", 1, replicas({1, 2}));
  c_.fence(2).fence(1).unfence(2);
  auto other = c_.config_;
  other.settings["unclean.leader.election.enable"] = "true";
  EXPECT_EQ(reconcile_partitions(c_.image(), other, {}).records.size(), 1U);
  c_.config(metadata::config_resource::broker, "", "unclean.leader.election.enable", "true");
  c_.walk();
  EXPECT_EQ(now(), "leader 2 isr 2 recovering");
}

TEST_F(walks, nothing_is_done_while_nobody_is_there) {
  c_.topic("t", 2, replicas({1}));
  for (const int id : {1, 2, 3}) c_.apply(fence_broker(c_.image(), broker_id(id), c_.epoch_of(id)).records);
  EXPECT_TRUE(c_.walk().empty());
  EXPECT_EQ(c_.state("t").leader, broker_id(1));
}

TEST_F(walks, who_comes_back_leads_some_at_once_and_the_rest_by_the_walk) {
  c_.topic("t", 5200, replicas({1}));
  c_.fence(1);
  const auto decided = unfence_broker(c_.image(), c_.config_, broker_id(1), c_.epoch_of(1));
  EXPECT_EQ(decided.records.size(), 5000U);
  c_.apply(decided.records);
  EXPECT_EQ(c_.walk(), (std::vector<std::size_t>{201}));
}

// ---- controlled shutdown

TEST_F(walks, a_broker_that_stops_hands_over_what_others_can_lead) {
  c_.topic("t", 1, replicas({1, 2})).topic("alone", 1, replicas({1})).topic("follows", 1, replicas({2, 1}));

  c_.topic("lags", 1, replicas({1, 3}));
  auto lagging = c_.state("lags");
  lagging.isr = replicas({1});
  c_.change("lags", lagging);
  c_.apply(begin_shutdown(c_.image(), broker_id(1), c_.epoch_of(1)).records);
  EXPECT_TRUE(c_.image().find_broker(broker_id(1))->shutting_down);
  EXPECT_FALSE(c_.image().find_broker(broker_id(1))->fenced);
  EXPECT_FALSE(may_shut_down(c_.image(), broker_id(1)));
  EXPECT_TRUE(begin_shutdown(c_.image(), broker_id(1), c_.epoch_of(1)).records.empty());
  c_.walk();
  EXPECT_EQ(now("t"), "leader 2 isr 2");
  EXPECT_EQ(now("follows"), "leader 2 isr 2");
  EXPECT_EQ(now("alone"), "leader 1 isr 1") << "it serves until it is gone";
  EXPECT_EQ(now("lags"), "leader 1 isr 1");
  EXPECT_TRUE(may_shut_down(c_.image(), broker_id(1)));
  c_.fence(1);
  EXPECT_EQ(now("alone"), "leader -1 isr 1");
  const auto again = unfence_broker(c_.image(), c_.config_, broker_id(1), c_.epoch_of(1));
  EXPECT_FALSE(again.reply.ok()) << "it goes, and comes back by registering";
  c_.restart(1, true).unfence(1);
  EXPECT_EQ(now("alone"), "leader 1 isr 1");
}

TEST_F(walks, old_processes_do_not_stop_a_broker) {
  EXPECT_EQ(begin_shutdown(c_.image(), broker_id(1), broker_epoch(1)).reply.code,
            protocol::error_code::stale_broker_epoch);
}

// ---- preferred leaders

TEST_F(walks, preferred_leaders_get_their_partitions_back) {
  c_.topic("t", 4, replicas({1, 2, 3}));
  c_.fence(1).unfence(1);
  for (int p = 0; p < 4; ++p) {
    auto s = c_.state("t", p);
    if (p != 3) s.isr = replicas({2, 3, 1});
    c_.change("t", s, p);
  }
  const auto first = balance_leaders(c_.image(), c_.config_, {}, {.changes = 2});
  EXPECT_EQ(first.records.size(), 2U);
  ASSERT_TRUE(first.reply.next);
  EXPECT_EQ(first.reply.next->partition, partition_id(2));
  c_.apply(first.records);
  const auto second = balance_leaders(c_.image(), c_.config_, *first.reply.next);
  EXPECT_FALSE(second.reply.next);
  c_.apply(second.records);
  EXPECT_EQ(now("t", 0), "leader 1 isr 2,3,1");
  EXPECT_EQ(now("t", 2), "leader 1 isr 2,3,1");
  EXPECT_EQ(now("t", 3), "leader 2 isr 2,3") << "it isn't in sync yet";
  EXPECT_TRUE(balance_leaders(c_.image(), c_.config_, {}).records.empty());
}

TEST_F(walks, leaders_stay_where_rebalancing_is_off_or_the_preferred_one_is_away) {
  c_.topic("t", 1, replicas({1, 2}));
  auto s = c_.state("t");
  s.leader = broker_id(2);
  c_.change("t", s);
  c_.config_.auto_leader_rebalance_enable = false;
  EXPECT_TRUE(balance_leaders(c_.image(), c_.config_, {}).records.empty());
  c_.config_.auto_leader_rebalance_enable = true;
  EXPECT_EQ(balance_leaders(c_.image(), c_.config_, {}).records.size(), 1U);
  c_.apply(begin_shutdown(c_.image(), broker_id(1), c_.epoch_of(1)).records);
  EXPECT_TRUE(balance_leaders(c_.image(), c_.config_, {}).records.empty());
}

}  // namespace
}  // namespace jackdaw::controller
