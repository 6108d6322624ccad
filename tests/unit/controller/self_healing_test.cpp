#include <algorithm>
#include <chrono>

#include "partition_change.hpp"
#include "self_healing_support.hpp"

namespace jackdaw::controller {
namespace {

TEST_F(self_healing, rebuilds_after_the_timeout_and_keeps_the_registration) {
  EXPECT_EQ(reports_, 0);
  fence(3);
  run(59);
  expect_no_action(phase::paused, "broker 3 has been offline");
  run(20, true);
  EXPECT_EQ(holds(3), 0);
  EXPECT_EQ(holds(4) + holds(5), partitions);
  for (std::int32_t p = 0; p < partitions; ++p) EXPECT_GT(ids(state("t", p).replicas).at(2), 3);
  EXPECT_NE(image().find_broker(broker_id(3)), nullptr);
  EXPECT_EQ(healer_.status().is, phase::completed);
  EXPECT_EQ(reports_, 3);
}

TEST_F(self_healing, new_controller_restarts_the_timer) {
  fence(3);
  run(50);
  healer_ = {};
  run(50);
  expect_no_action(phase::paused, "offline");
}

TEST_F(self_healing, waits_for_a_rolling_restart_and_for_the_catch_up) {
  other_mb_[1] = 500;
  fetching_ = 3;
  for (std::int32_t id = 1; id <= 3; ++id) {
    fence(id);
    run(20);
    restart(id, true).unfence(id);
    if (id < 3) catch_up(id);
    run(40);
  }
  run(100);
  expect_no_action(phase::paused, "broker 3 is catching up");
  catch_up(3);
  run(3);
  EXPECT_GT(moving(), 0);
}

TEST_F(self_healing, stalls_after_a_mass_failure_without_flooding) {
  fence(2).fence(3);
  run(600);
  expect_no_action(phase::stalled, "several brokers are offline: 2,3");
  EXPECT_EQ(reports_, 2);
}

TEST_F(self_healing, stalls_while_a_rack_is_offline) {
  for (std::int32_t id = 1; id <= 5; ++id) {
    auto changed = *image().find_broker(broker_id(id));
    changed.rack = std::string(1, static_cast<char>('a' + (id - 1) % 3));
    apply({changed});
  }
  fence(3);
  run(70);
  expect_no_action(phase::stalled, "rack c is offline");
}

TEST_F(self_healing, keeps_a_possibly_last_copy) {
  config(metadata::config_resource::topic, "t", "min.insync.replicas", "3");
  for (std::int32_t p = 0; p < partitions; ++p) {
    auto wanted = state("t", p);
    wanted.isr = {broker_id(1), broker_id(3)};
    cluster_rules rules(image(), config_);
    change("t", next_state(rules, *image().find_topic("t"), state("t", p), wanted).value(), p);
  }
  fence(3);
  run(70);
  expect_no_action(phase::stalled, "too few in-sync replicas");
}

TEST_F(self_healing, restores_min_insync_replicas_before_it_removes_the_offline_replica) {
  config(metadata::config_resource::topic, "t", "min.insync.replicas", "3");
  start_rebuild();
  EXPECT_EQ(holds(3), partitions);
  run(20, true);
  EXPECT_EQ(holds(3), 0);
  for (std::int32_t p = 0; p < partitions; ++p) EXPECT_EQ(state("t", p).isr.size(), 3U);
}

TEST_F(self_healing, relieves_a_topic_with_fewer_replicas_than_min_insync_replicas) {
  config(metadata::config_resource::topic, "t", "min.insync.replicas", "4");
  other_mb_[1] = 480;
  run(3);
  EXPECT_GT(moving(), 0);
}

TEST_F(self_healing, reports_missing_permissions) {
  silent_ = 4;
  is_unauthorized_ = true;
  run(2);
  expect_no_action(phase::stalled, "DESCRIBE");
  silent_ = 0;
  is_unauthorized_ = false;
  run(2);
  expect_no_action(phase::completed, "");
  other_mb_[1] = 480;
  healer_.directory_move_unauthorized(now_);
  run(2);
  expect_no_action(phase::stalled, "ALTER");
}

TEST_F(self_healing, switch_cancels_a_directory_move_after_a_failover_and_a_missed_sample) {
  with_empty_disk_ = 1;
  other_mb_[1] = 480;
  future_ = "/b";
  healer_ = {};
  run(2);
  set("enable", "false");
  silent_ = 1;
  run(3);
  silent_ = 0;
  run(1);
  ASSERT_EQ(actions_.size(), 1U);
  EXPECT_EQ(actions_[0].what, healing_action::kind::cancel);
  EXPECT_EQ(actions_[0].source.directory, "/a");
}

TEST_F(self_healing, ignores_a_directory_move_of_a_topic_deleted_after_the_sample) {
  with_empty_disk_ = 1;
  other_mb_[1] = 480;
  future_ = "/b";
  const auto before = samples();
  apply({metadata::topic_deleted{id_of("t")}});
  EXPECT_TRUE(healer().next(image(), config_, before, now_).actions.empty());
}

TEST_F(self_healing, does_not_cancel_a_rebuild_that_an_operator_has_changed) {
  start_rebuild();
  std::int32_t p = 0;
  while (!state("t", p).is_balancing) ++p;
  const broker_id added = state("t", p).adding_replicas[0];
  reassign("t", p, std::vector{broker_id(1), broker_id(3), added});
  set("enable", "false");
  run(2);
  EXPECT_EQ(ids(state("t", p).removing_replicas), std::vector{2});
  EXPECT_EQ(moving(), 0);
}

TEST_F(self_healing, stall_names_a_partition_of_the_offline_broker) {
  // Neither topic is safe to move, but only one of them is on broker 4.
  topic("a", 1, {broker_id(5)});
  auto recovering = state("a", 0);
  recovering.leader_recovering = true;
  change("a", recovering, 0);
  topic("u", 1, {broker_id(4)});
  fence(4);
  run(70);
  expect_no_action(phase::stalled, "partition u-0 has no leader");
}

TEST_F(self_healing, leaves_a_manual_reassignment_alone) {
  reassign("t", 0, std::vector{broker_id(1), broker_id(2), broker_id(4)});
  fence(3);
  run(70);
  expect_no_action(phase::paused, "manual reassignment");
  set("enable", "false");
  run(3);
  EXPECT_EQ(holds(4), 1);
}

TEST_F(self_healing, a_manual_reassignment_onto_the_offline_broker_does_not_block_the_rebuild) {
  topic("u", 1, {broker_id(1)});
  reassign("u", 0, std::vector{broker_id(3)});
  fence(3);
  run(90, true);
  EXPECT_EQ(holds(3), 0);
  EXPECT_EQ(ids(state("u", 0).adding_replicas), std::vector{3});
}

TEST_F(self_healing, a_waiting_replication_factor_decrease_does_not_block_the_rebuild) {
  topic("u", 1, {broker_id(1), broker_id(2), broker_id(3)});
  fence(3);
  reassign("u", 0, std::vector{broker_id(1), broker_id(3)});
  run(90, true);
  EXPECT_EQ(holds(3), 0);
}

TEST_F(self_healing, cancels_a_move_only_if_its_new_replica_stays_offline) {
  start_rebuild();
  const auto p = actions_.front().partition.second.value();
  auto next = state("t", p);
  next.lost_replicas = next.adding_replicas;
  ++next.partition_epoch;
  change("t", next, p);
  run(5);
  EXPECT_TRUE(state("t", p).is_balancing);
  run(10);
  EXPECT_FALSE(state("t", p).is_balancing);
}

TEST_F(self_healing, reports_a_long_pause_as_a_stall) {
  fence(3);
  for (int i = 0; i < 40; ++i) {
    fence(5);
    restart(5, true).unfence(5);
    run(50);
  }
  expect_no_action(phase::stalled, "paused for too long");
}

TEST_F(self_healing, uses_no_cordoned_or_full_broker) {
  cordon("4");
  other_mb_[5] = 840;
  fence(3);
  run(70);
  expect_no_action(phase::stalled, "broker 3 is offline");
}

TEST_F(self_healing, needs_a_fresh_sample_of_every_broker) {
  fence(3);
  frozen_ = samples();
  run(70);
  EXPECT_TRUE(actions_.empty());
  frozen_.reset();
  silent_ = 4;
  run(3);
  expect_no_action(phase::paused, "broker 4 has not reported");
}

TEST_F(self_healing, cancels_a_rebuild_when_the_broker_returns_even_after_a_failover) {
  start_rebuild();
  healer_ = {};
  restart(3, true).unfence(3);
  run(2);
  EXPECT_EQ(moving(), 5);
  catch_up(3);
  run(2);
  EXPECT_EQ(holds(3), partitions);
  EXPECT_EQ(holds(4) + holds(5), 0);
}

TEST_F(self_healing, cancels_moves_onto_a_dead_or_filling_broker) {
  start_rebuild();
  fence(4);
  other_mb_[5] = 900;
  run(4);
  EXPECT_EQ(holds(4) + holds(5), 0);
}

TEST_F(self_healing, does_not_cancel_a_move_onto_the_only_complete_copy) {
  start_rebuild();
  std::int32_t p = 0;
  while (!state("t", p).is_balancing) ++p;
  auto wanted = state("t", p);
  wanted.leader = wanted.adding_replicas[0];
  wanted.isr = {wanted.leader};
  change("t", wanted, p);
  set("enable", "false");
  run(2);
  EXPECT_EQ(moving(), 1);
  EXPECT_TRUE(healer_.next(image(), config_, samples(), now_).actions.empty());
}

TEST_F(self_healing, reports_a_move_that_is_slower_than_the_produce_rate) {
  const auto copy = [&](int minutes, std::int64_t copied_per_minute) {
    for (int i = 0; i < minutes; ++i) {
      partition_bytes_ += mb;
      copied_bytes_ += copied_per_minute;
      run(60);
    }
  };
  start_rebuild();
  copy(7, 2 * mb);
  EXPECT_EQ(healer_.status().is, phase::running);
  const int before = reports_;
  copy(12, mb / 2);
  EXPECT_EQ(healer_.status().is, phase::stalled);
  EXPECT_NE(healer_.status().reason.find("raise jackdaw.auto.balance.throttle.bytes.per.second"), std::string::npos);
  EXPECT_EQ(reports_, before + 1);
  EXPECT_EQ(moving(), 5);
  EXPECT_TRUE(healer_.is_running());
  copy(1, 20 * mb);
  EXPECT_EQ(healer_.status().is, phase::running);
  run(20, true);
  EXPECT_EQ(healer_.status().is, phase::completed);
}

TEST_F(self_healing, reports_a_slow_directory_move_until_it_is_disabled) {
  with_empty_disk_ = 1;
  other_mb_[1] = 400;
  future_ = "/b";
  healer_ = {};
  run(310);
  expect_no_action(phase::stalled, "raise replica.alter.log.dirs.io.max.bytes.per.second");
  set("enable", "false");
  run(1);
  EXPECT_EQ(healer_.status().is, phase::stopped);
}

TEST_F(self_healing, keeps_negligible_moves_onto_disks_that_other_files_fill) {
  partition_bytes_ = 1000;
  start_rebuild();
  other_mb_ = {{4, 900}, {5, 900}};
  run(4);
  EXPECT_EQ(moving(), 5);
  EXPECT_EQ(actions_.size(), 5U);
}

TEST_F(self_healing, switch_cancels_running_moves_and_keeps_the_replica_order) {
  start_rebuild(1);
  set("enable", "false");
  run(2);
  for (std::int32_t p = 0; p < partitions; ++p) EXPECT_EQ(ids(state("t", p).replicas), (std::vector{1, 2, 3}));
  EXPECT_EQ(healer_.status().is, phase::stopped);
  EXPECT_TRUE(healer_.next(image(), config_, {}, now_).is_idle);
}

TEST_F(self_healing, cancellation_and_completion_keep_the_replica_order) {
  for (const std::int32_t offline : {3, 2, 1}) {
    fence(offline);
    run(65);
    ASSERT_EQ(moving(), 5);
    restart(offline, true).unfence(offline);
    catch_up(offline);
    run(2);
    for (std::int32_t p = 0; p < partitions; ++p) EXPECT_EQ(ids(state("t", p).replicas), (std::vector{1, 2, 3}));
  }
  fence(2);
  run(80, true);
  for (std::int32_t p = 0; p < partitions; ++p) {
    const auto replicas = ids(state("t", p).replicas);
    EXPECT_TRUE(replicas == (std::vector{1, 4, 3}) || replicas == (std::vector{1, 5, 3})) << p;
  }
}

TEST_F(self_healing, drops_a_step_if_the_broker_has_returned) {
  fence(3);
  run(60);
  now_ += std::chrono::seconds(1);
  const auto step = healer_.next(image(), config_, samples(), now_);
  ASSERT_FALSE(step.actions.empty());
  restart(3, true).unfence(3);
  EXPECT_TRUE(apply_healing_step(image(), config_, step).records.empty());
}

TEST_F(self_healing, automatic_balancing_does_not_fill_a_disk) {
  config(metadata::config_resource::broker, "", std::string(auto_balance_key), "true");
  restart(6, false).unfence(6);
  other_mb_[6] = 680;
  balancer core;
  const auto first = samples();
  balance_status status;
  for (int i = 0; i < 10; ++i) {
    const auto step = core.next(image(), config_, first);
    apply(apply_balance_step(image(), config_, step));
    status = step.status.value_or(status);
    catch_up(0);
  }
  EXPECT_EQ(holds(6), 1);
  EXPECT_EQ(status.reason, "broker 6 lacks disk space");
}

}  // namespace
}  // namespace jackdaw::controller
