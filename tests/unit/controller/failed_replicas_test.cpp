// Self-healing rebuilds the replicas of active brokers that stay out of sync without progress.
#include "partition_change.hpp"
#include "partition_steps.hpp"
#include "self_healing_support.hpp"

namespace jackdaw::controller {
namespace {

class failed_replicas : public self_healing {
 protected:
  void leave_isr(std::int32_t broker, std::int32_t p, bool is_offline = false) {
    auto wanted = state("t", p);
    wanted.isr = without(wanted.isr, broker_id(broker));
    if (is_offline) wanted.lost_replicas = {broker_id(broker)};
    cluster_rules rules(image(), config_);
    change("t", next_state(rules, *image().find_topic("t"), state("t", p), wanted).value(), p);
  }
};

TEST_F(failed_replicas, are_rebuilt_after_the_timeout_and_the_others_stay) {
  leave_isr(3, 0, true);
  leave_isr(3, 1);
  run(59);
  expect_no_action(phase::completed, "");
  run(10, true);
  EXPECT_EQ(actions_.size(), 2U);
  EXPECT_EQ(holds(3), partitions - 2);
  for (std::int32_t p = 0; p < partitions; ++p) EXPECT_EQ(state("t", p).isr.size(), 3U);
  EXPECT_EQ(healer_.status().is, phase::completed);
}

TEST_F(failed_replicas, exclude_a_replica_that_makes_progress) {
  fetching_ = 3;
  leave_isr(3, 0);
  run(200);
  expect_no_action(phase::completed, "");
}

TEST_F(failed_replicas, exclude_a_throttled_replica_unless_it_is_offline) {
  config(metadata::config_resource::topic, "t", "follower.replication.throttled.replicas", "*");
  leave_isr(3, 0);
  run(200);
  expect_no_action(phase::completed, "");
  leave_isr(3, 1, true);
  run(70, true);
  EXPECT_TRUE(state("t", 0).replicas.contains(broker_id(3)));
  EXPECT_FALSE(state("t", 1).replicas.contains(broker_id(3)));
}

TEST_F(failed_replicas, need_samples_as_evidence) {
  leave_isr(3, 0);
  silent_ = 3;
  run(100);
  silent_ = 0;
  run(30);
  EXPECT_TRUE(actions_.empty());
}

TEST_F(failed_replicas, do_not_pause_healing_after_a_restart_on_a_full_disk) {
  other_mb_[3] = 600;
  fence(3);
  restart(3, true).unfence(3);
  run(59);
  EXPECT_TRUE(actions_.empty());
  run(20, true);
  EXPECT_EQ(holds(3), 0);
}

TEST_F(failed_replicas, on_several_brokers_stall_but_an_offline_broker_is_rebuilt) {
  leave_isr(2, 0);
  leave_isr(3, 1);
  run(70);
  expect_no_action(phase::stalled, "replicas have failed on several brokers: 2,3");
  fence(3);
  run(80, true);
  EXPECT_EQ(holds(3), 0);
}

TEST_F(failed_replicas, stay_if_they_may_have_the_only_copy) {
  auto leaderless = state("t", 0);
  leaderless.leader = broker_id{};
  leaderless.isr = {};
  leaderless.elr = leaderless.lost_replicas = {broker_id(3)};
  change("t", leaderless, 0);
  run(70);
  expect_no_action(phase::stalled, "partition t-0 has no leader");
}

}  // namespace
}  // namespace jackdaw::controller
