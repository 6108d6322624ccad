// Eligible leader replicas (KIP-966).
#include "jackdaw/controller/longest_logs.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

registration restart_of(std::int32_t id) {
  registration r;
  r.id = broker_id(id);
  r.incarnation = uuid{5, 5};
  r.features = features_of_registration();
  return r;
}

class eligible_replicas : public ::testing::Test {
 protected:
  eligible_replicas() {
    c_.eligible_replicas().brokers(3).topic("t", 1, {broker_id(1), broker_id(2), broker_id(3)});
    c_.config(metadata::config_resource::topic, "t", "min.insync.replicas", "2");
  }
  std::string now(const std::string& topic = "t") const { return text(c_.state(topic)); }

  walking_cluster c_;
};

TEST_F(eligible_replicas, are_those_that_left_while_too_few_are_in_sync) {
  c_.fence(3);
  EXPECT_EQ(now(), "leader 1 isr 1,2") << "2 are enough";
  c_.fence(2);
  EXPECT_EQ(now(), "leader 1 isr 1 elr 2");
  c_.fence(1);
  EXPECT_EQ(now(), "leader 1 isr 1 elr 2") << "nobody is there, nothing is decided";
}

TEST_F(eligible_replicas, lead_when_nobody_in_sync_is_left) {
  c_.broker(4);
  c_.fence(3).fence(2).fence(1);
  EXPECT_EQ(now(), "leader -1 elr 1,2 last 1");
  c_.unfence(3);
  EXPECT_EQ(now(), "leader -1 elr 1,2 last 1") << "broker 3 lacks records";
  c_.unfence(2);
  EXPECT_EQ(now(), "leader 2 isr 2 elr 1");
  EXPECT_FALSE(c_.state("t").leader_recovering);
}

TEST_F(eligible_replicas, an_isr_that_is_large_enough_forgets_them) {
  c_.fence(3).fence(2).unfence(2);
  EXPECT_EQ(now(), "leader 1 isr 1 elr 2");
  c_.config(metadata::config_resource::topic, "t", "min.insync.replicas", "1");
  c_.walk();
  EXPECT_EQ(now(), "leader 1 isr 1");
}

TEST_F(eligible_replicas, the_smaller_of_min_insync_replicas_and_of_the_replicas_counts) {
  c_.topic("small", 1, {broker_id(1), broker_id(2)});
  c_.config(metadata::config_resource::broker, "", "min.insync.replicas", "3");
  c_.fence(2);
  EXPECT_EQ(now("small"), "leader 1 isr 1 elr 2");
  auto s = c_.state("small");
  s.isr = s.replicas;
  c_.unfence(2).change("small", s);
  c_.walk();
  EXPECT_EQ(now("small"), "leader 1 isr 1,2");
}

TEST_F(eligible_replicas, exclude_an_adding_replica_that_the_leader_does_not_need) {
  auto s = c_.state("t");
  s.adding_replicas = {broker_id(2), broker_id(3)};
  s.isr = {broker_id(1), broker_id(2)};
  c_.change("t", s);
  c_.fence(2);
  EXPECT_TRUE(c_.state("t").elr.empty()) << "broker 1 commits alone, as before the reassignment";
  EXPECT_EQ(ids(c_.state("t").isr), std::vector{1});
}

TEST_F(eligible_replicas, who_comes_back_from_an_unclean_end_is_none_any_more) {
  c_.broker(4);
  c_.fence(3).fence(2).fence(1).restart(1, false);
  EXPECT_TRUE(c_.image().find_broker(broker_id(1))->unclean_end);
  EXPECT_EQ(now(), "leader -1 elr 2 last 1");
  c_.unfence(1);
  EXPECT_EQ(now(), "leader -1 elr 2 last 1 recovering");
  EXPECT_FALSE(c_.image().find_broker(broker_id(1))->unclean_end);
  c_.restart(2, true).unfence(2);
  EXPECT_EQ(now(), "leader 2 isr 2 last 1");
}

TEST_F(eligible_replicas, when_all_ended_unclean_the_longest_log_leads_once_the_last_leader_is_back) {
  c_.broker(4);
  c_.fence(3).fence(2).fence(1).restart(2, false).restart(1, false).unfence(2);
  EXPECT_TRUE(partitions_to_measure(c_.image(), c_.config_, 10).empty());
  c_.unfence(1).settle();
  EXPECT_EQ(now(), "leader -1 last 1,2 recovering") << "broker 1 may have lost more than broker 2";
  const auto asked = partitions_to_measure(c_.image(), c_.config_, 10);
  ASSERT_EQ(asked.size(), 1u);
  log_extents found;
  found[asked[0]] = {{broker_id(1), {leader_epoch(3), offset(40)}}};
  EXPECT_TRUE(elect_longest(c_.image(), c_.config_, found).records.empty()) << "broker 2 hasn't answered";
  found[asked[0]][broker_id(2)] = {leader_epoch(3), offset(41)};
  c_.apply(elect_longest(c_.image(), c_.config_, found).records);
  EXPECT_EQ(now(), "leader 2 isr 2 recovering");
}

TEST_F(eligible_replicas, a_partial_copy_that_ends_before_an_epoch_decrease_is_not_elected) {
  c_.broker(4);
  c_.fence(3).fence(2).fence(1).restart(2, false).restart(1, false).unfence(2).unfence(1);
  const auto partitions = partitions_to_measure(c_.image(), c_.config_, 10);
  ASSERT_EQ(partitions.size(), 1u);
  // Broker 2 has epoch 900 before offset 6, and epoch 1 from there to offset 10.
  const auto winner_against = [&](std::int32_t last_epoch, std::int64_t end) {
    log_extents found;
    found[partitions[0]][broker_id(1)] = {leader_epoch(last_epoch), offset(end)};
    found[partitions[0]][broker_id(2)] = {leader_epoch(1), offset(10), {offset(6), leader_epoch(900)}};
    const auto records = elect_longest(c_.image(), c_.config_, found).records;
    return std::get<metadata::partition_changed>(records.at(0)).state.leader.value();
  };
  EXPECT_EQ(winner_against(40, 3), 2);
  EXPECT_EQ(winner_against(900, 6), 2);
  EXPECT_EQ(winner_against(2, 8), 1) << "it had a later leader after the decrease";
  EXPECT_EQ(winner_against(902, 5), 1) << "it has records from after the import";
}

TEST_F(eligible_replicas, a_copy_that_ends_before_the_last_leaders_log_start_is_not_elected) {
  c_.broker(4);
  c_.fence(2).fence(3).fence(1).restart(3, false).restart(1, false).unfence(2).unfence(3).unfence(1);
  const auto partitions = partitions_to_measure(c_.image(), c_.config_, 10);
  ASSERT_EQ(partitions.size(), 1u);
  const auto winner = [&](log_extent last_leader, log_extent other) {
    log_extents found;
    found[partitions[0]] = {{broker_id(1), last_leader}, {broker_id(2), other}, {broker_id(3), {}}};
    const auto records = elect_longest(c_.image(), c_.config_, found).records;
    return std::get<metadata::partition_changed>(records.at(0)).state.leader.value();
  };
  const log_extent from_8_to_10{leader_epoch(1), offset(10), {}, offset(8)};
  EXPECT_EQ(winner(from_8_to_10, {leader_epoch(900), offset(6)}), 1);
  EXPECT_EQ(winner(from_8_to_10, {leader_epoch(2), offset(9)}), 2) << "the last leader lost its latest epoch";
  EXPECT_EQ(winner({leader_epoch(2), offset(6)}, from_8_to_10), 1) << "an unclean election replaced the longer log";
}

TEST_F(eligible_replicas, no_logs_are_compared_while_that_of_the_last_leader_is_missing) {
  c_.broker(4);
  c_.fence(1).fence(3).fence(2).restart(2, false).unfence(1).unfence(2);
  ASSERT_EQ(now(), "leader -1 elr 3 last 2 recovering");
  c_.fence(2).restart(3, false).unfence(3);
  ASSERT_EQ(now(), "leader -1 last 2,3 recovering");
  EXPECT_TRUE(partitions_to_measure(c_.image(), c_.config_, 10).empty());
  c_.unfence(2);
  EXPECT_EQ(partitions_to_measure(c_.image(), c_.config_, 10).size(), 1u);
}

TEST_F(eligible_replicas, who_led_last_and_is_the_only_one_that_is_back_leads_and_recovers) {
  c_.broker(4);
  c_.config(metadata::config_resource::topic, "t", "min.insync.replicas", "1");
  c_.fence(3).fence(2).fence(1).restart(1, false).unfence(1);
  EXPECT_EQ(now(), "leader 1 isr 1 recovering");
}

TEST_F(eligible_replicas, who_led_last_and_comes_back_without_its_disk_takes_nothing_from_the_others) {
  c_.broker(4);
  c_.fence(3).fence(2).fence(1).restart(2, false).restart(1, false, 2).unfence(2);
  c_.unfence(1);
  EXPECT_EQ(now(), "leader -1 last 1,2 recovering") << "what broker 2 has may be all that is left";
  EXPECT_TRUE(partitions_to_measure(c_.image(), c_.config_, 10).empty());
  c_.config(metadata::config_resource::topic, "t", "unclean.leader.election.enable", "true");
  c_.settle();
  EXPECT_EQ(now(), "leader 2 isr 2 recovering");
}

TEST_F(eligible_replicas, who_has_copied_everything_to_its_new_disk_is_a_replica_like_any_other) {
  c_.broker(4);
  c_.restart(1, false, 2).unfence(1);
  auto s = c_.state("t");
  s.leader = broker_id(1);
  s.isr = {broker_id(1)};
  s.directories.set(broker_id(1), uuid{9, 2});
  c_.change("t", s);
  c_.fence(3).fence(2).fence(1).restart(2, false).restart(1, false, 2).unfence(2);
  EXPECT_EQ(now(), "leader -1 last 1");
  c_.unfence(1);
  EXPECT_EQ(now(), "leader -1 last 1 recovering");
}

TEST_F(eligible_replicas, the_last_leader_waits_for_a_replica_that_left_the_elr_by_a_kill) {
  c_.broker(4);
  c_.fence(3).fence(2).restart(2, false).unfence(2).fence(2);
  EXPECT_EQ(now(), "leader 1 isr 1 last 2");
  c_.fence(1).restart(1, false).unfence(1);
  EXPECT_EQ(now(), "leader -1 last 1,2 recovering");
  EXPECT_TRUE(partitions_to_measure(c_.image(), c_.config_, 10).empty());
  c_.unfence(2);
  EXPECT_EQ(partitions_to_measure(c_.image(), c_.config_, 10).size(), 1U);
}

TEST_F(eligible_replicas, the_last_leader_does_not_wait_for_such_a_replica_after_its_disk_is_replaced) {
  c_.broker(4);
  c_.fence(3).fence(2).fence(1).restart(2, false).restart(1, false).restart(2, false, 2).unfence(2).unfence(1);
  EXPECT_EQ(now(), "leader -1 last 1 recovering");
  EXPECT_EQ(partitions_to_measure(c_.image(), c_.config_, 10).size(), 1U);
}

TEST_F(eligible_replicas, a_leader_that_was_killed_and_is_back_before_anybody_noticed_leads_no_more) {
  c_.restart(1, false);
  EXPECT_EQ(now(), "leader 2 isr 2,3");
  c_.topic("u", 1, {broker_id(2), broker_id(3)});
  auto r = restart_of(2);
  r.directories = {uuid{9, 1}};
  c_.apply(register_broker(c_.image(), r, broker_epoch(5000), false).records);
  // No walk: unfencing does what is left to do.
  c_.apply(unfence_broker(c_.image(), c_.config_, broker_id(2), broker_epoch(5000)).records);
  EXPECT_EQ(now("u"), "leader 3 isr 3");
}

TEST_F(eligible_replicas, a_leader_that_lost_records_and_is_the_only_one_leads_in_a_new_epoch) {
  c_.fence(3).fence(2);
  auto s = c_.state("t");
  s.elr = {};
  c_.change("t", s);
  auto r = restart_of(1);
  r.directories = {uuid{9, 1}};
  c_.apply(register_broker(c_.image(), r, broker_epoch(5000), false).records);
  c_.apply(unfence_broker(c_.image(), c_.config_, broker_id(1), broker_epoch(5000)).records);
  EXPECT_EQ(now(), "leader 1 isr 1 recovering");
  EXPECT_EQ(c_.state("t").leader_epoch, s.leader_epoch + 1) << "what it writes now isn't what it lost";
}

TEST_F(eligible_replicas, a_broker_with_very_much_to_leave_stays_fenced_until_it_has) {
  c_.topic("many", 10'300, {broker_id(1), broker_id(2)});
  auto r = restart_of(1);
  r.directories = {uuid{9, 1}};
  c_.apply(register_broker(c_.image(), r, broker_epoch(5000), false).records);
  std::vector<std::size_t> yielded;
  while (c_.image().find_broker(broker_id(1))->fenced) {
    const auto decided = unfence_broker(c_.image(), c_.config_, broker_id(1), broker_epoch(5000));
    ASSERT_TRUE(decided.reply.ok());
    yielded.push_back(decided.records.size());
    c_.apply(decided.records);
    ASSERT_LT(yielded.size(), 5U);
  }
  EXPECT_EQ(yielded, (std::vector<std::size_t>{5000, 5000, 302}));
}

TEST_F(eligible_replicas, a_sole_replica_is_what_there_is) {
  c_.topic("alone", 1, {broker_id(1)});
  c_.fence(1);
  EXPECT_EQ(now("alone"), "leader -1 elr 1 last 1");
  c_.restart(1, false);
  EXPECT_EQ(now("alone"), "leader -1 elr 1 last 1");
  c_.unfence(1);
  EXPECT_EQ(now("alone"), "leader 1 isr 1");
}

// Nobody else is there, so nobody took over meanwhile.
class lonely_broker : public eligible_replicas {
 protected:
  lonely_broker() {
    c_.topic("alone", 1, {broker_id(1)});
    c_.fence(3).fence(2);
    r_.directories = {uuid{9, 1}};
  }
  std::size_t come_back() {
    c_.apply(register_broker(c_.image(), r_, broker_epoch(5000), false).records);
    const auto unfenced = unfence_broker(c_.image(), c_.config_, broker_id(1), broker_epoch(5000)).records;
    c_.apply(unfenced);
    return unfenced.size();
  }
  registration r_ = restart_of(1);
};

TEST_F(lonely_broker, that_lost_records_leads_its_sole_replicas_in_a_new_epoch) {
  const auto before = c_.state("alone").leader_epoch;
  come_back();
  EXPECT_EQ(now("alone"), "leader 1 isr 1");
  EXPECT_EQ(c_.state("alone").leader_epoch, before + 1);
}

TEST_F(lonely_broker, that_lost_records_does_so_without_eligible_replicas_too) {
  c_.apply({metadata::feature_level_set{"eligible.leader.replicas.version", 0}});
  const auto before = c_.state("t").leader_epoch;
  come_back();
  EXPECT_EQ(now(), "leader 1 isr 1");
  EXPECT_EQ(c_.state("t").leader_epoch, before + 1);
}

TEST_F(lonely_broker, that_lost_nothing_leads_on_at_no_cost) {
  c_.topic("many", 50, {broker_id(1)});
  const auto before = c_.state("alone").leader_epoch;
  r_.previous_epoch = c_.epoch_of(1);
  EXPECT_EQ(come_back(), 1U) << "that it serves again, and nothing of any partition";
  EXPECT_EQ(c_.state("alone").leader_epoch, before);
}

TEST_F(lonely_broker, that_lost_records_of_very_many_has_new_epochs_for_all_before_it_serves) {
  c_.topic("many", 10'300, {broker_id(1)});
  const auto before = c_.state("many").leader_epoch;
  c_.apply(register_broker(c_.image(), r_, broker_epoch(5000), false).records);
  for (int asked = 0; c_.image().find_broker(broker_id(1))->fenced; ++asked) {
    ASSERT_LT(asked, 5);
    const auto decided = unfence_broker(c_.image(), c_.config_, broker_id(1), broker_epoch(5000)).records;
    EXPECT_LE(decided.size(), 10'000U);
    c_.apply(decided);
  }
  for (std::int32_t p = 0; p < 10'300; ++p) {
    ASSERT_GT(c_.state("many", p).leader_epoch, before) << p << ": " << text(c_.state("many", p));
  }
  c_.walk();
  for (std::int32_t p = 0; p < 10'300; ++p) ASSERT_EQ(text(c_.state("many", p)), "leader 1 isr 1");
}

TEST_F(eligible_replicas, a_clean_end_is_one_whose_epoch_is_known) {
  c_.restart(1, true);
  EXPECT_FALSE(c_.image().find_broker(broker_id(1))->unclean_end);
  auto r = restart_of(1);
  r.previous_epoch = broker_epoch(101);
  auto again = register_broker(c_.image(), r, broker_epoch(5000), false);
  EXPECT_TRUE(std::get<metadata::broker_registered>(again.records[0]).unclean_end) << "the end of an earlier run";
  c_.apply(again.records);
  r.incarnation = uuid{5, 6};
  r.previous_epoch = broker_epoch(5000);
  again = register_broker(c_.image(), r, broker_epoch(5001), false);
  EXPECT_TRUE(std::get<metadata::broker_registered>(again.records[0]).unclean_end) << "it never was unfenced since";
}

TEST_F(eligible_replicas, a_forgotten_broker_is_not_trusted_when_it_comes_back) {
  c_.broker(4);
  c_.fence(3).fence(2).fence(1);
  c_.apply(unregister_broker(c_.image(), c_.config_, broker_id(1)).records);
  EXPECT_EQ(now(), "leader -1 elr 1,2 last 1");
  auto r = restart_of(1);
  const auto back = register_broker(c_.image(), r, broker_epoch(5000), false);
  EXPECT_TRUE(std::get<metadata::broker_registered>(back.records[0]).unclean_end);
  r.id = broker_id(9);
  const auto unknown = register_broker(c_.image(), r, broker_epoch(5000), false);
  EXPECT_FALSE(std::get<metadata::broker_registered>(unknown.records[0]).unclean_end);
}

TEST_F(eligible_replicas, are_gone_where_the_cluster_keeps_none_any_more) {
  c_.fence(3).fence(2);
  c_.apply({metadata::feature_level_set{"eligible.leader.replicas.version", 0}});
  c_.walk();
  EXPECT_EQ(now(), "leader 1 isr 1");
}

TEST_F(eligible_replicas, a_broker_that_stops_becomes_one) {
  c_.fence(3);
  c_.apply(begin_shutdown(c_.image(), broker_id(1), c_.epoch_of(1)).records);
  c_.walk();
  EXPECT_EQ(now(), "leader 2 isr 2 elr 1");
  c_.apply(begin_shutdown(c_.image(), broker_id(2), c_.epoch_of(2)).records);
  c_.broker(4);
  c_.walk();
  EXPECT_EQ(now(), "leader 2 isr 2 elr 1") << "nobody else can";
  c_.fence(2);
  EXPECT_EQ(now(), "leader -1 elr 1,2 last 2");
}

}  // namespace
}  // namespace jackdaw::controller
