// Self-healing moves replicas off nearly full disks.
#include <algorithm>
#include <chrono>

#include "partition_change.hpp"
#include "self_healing_support.hpp"

namespace jackdaw::controller {
namespace {

TEST_F(self_healing, relief_restores_min_insync_replicas) {
  config(metadata::config_resource::topic, "t", "min.insync.replicas", "3");
  for (std::int32_t p = 0; p < partitions; ++p) {
    auto wanted = state("t", p);
    wanted.isr = {broker_id(1), broker_id(2)};
    cluster_rules rules(image(), config_);
    change("t", next_state(rules, *image().find_topic("t"), state("t", p), wanted).value(), p);
  }
  other_mb_[3] = 600;
  run(20, true);
  EXPECT_LT(holds(3), partitions);
}

TEST_F(self_healing, relieves_from_the_upper_to_the_lower_threshold) {
  config(metadata::config_resource::broker, "", "jackdaw.auto.balance.max.concurrent.moves", "1");
  other_mb_ = {{1, 440}, {2, 440}};
  run(10, true);
  EXPECT_TRUE(actions_.empty());
  other_mb_[1] = 480;
  run(300, true);
  EXPECT_EQ(holds(1), 5);
  EXPECT_EQ(holds(2), partitions);
  EXPECT_EQ(actions_.size(), 3U);
  EXPECT_EQ(healer_.status().is, phase::completed);
}

TEST_F(self_healing, switch_cancels_relief_onto_a_new_broker_after_a_failover) {
  cordon("4");
  cordon("5");
  restart(6, false).unfence(6);
  other_mb_[1] = 480;
  run(70);
  ASSERT_GT(holds(6), 0);
  healer_ = {};
  run(2);
  set("enable", "false");
  run(2);
  EXPECT_EQ(moving(), 0);
}

TEST_F(self_healing, relieves_between_directories_first) {
  with_empty_disk_ = 1;
  other_mb_[1] = 480;
  run(1);
  ASSERT_FALSE(actions_.empty());
  EXPECT_TRUE(std::ranges::all_of(actions_, &healing_action::is_local));
  EXPECT_EQ(actions_.front().destination.directory, "/b");
}

}  // namespace
}  // namespace jackdaw::controller
