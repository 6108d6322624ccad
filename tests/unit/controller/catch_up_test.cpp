// When a restarted broker counts as in sync, and when its leaderships return.
#include "jackdaw/controller/catch_up.hpp"

#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

class catch_up : public ::testing::Test {
 protected:
  static constexpr broker_id restarted{1};

  catch_up() {
    c_.brokers(3).topic("t", 3, list_of({1, 2, 3}));
    run_passes(2);
    c_.fence(1).restart(1, true).unfence(1);
  }
  static metadata::broker_list list_of(std::initializer_list<std::int32_t> ids) {
    return metadata::broker_list(std::span<const broker_id>(broker_ids(ids)));
  }
  void rejoin(std::initializer_list<std::int32_t> partitions) {
    for (const auto p : partitions) {
      auto state = c_.state("t", p);
      state.isr = list_of({2, 3, 1});
      c_.change("t", state, p);
    }
  }
  void run_passes(int count) {
    while (count > 0) {
      c_.apply(return_.step(c_.image(), c_.config_, {.changes = 1, .partitions = 2}));
      if (!return_.is_in_pass()) --count;
    }
  }
  std::string leaders() const {
    std::string ids;
    for (std::int32_t p = 0; p < 3; ++p) ids += std::to_string(c_.state("t", p).leader.value());
    return ids;
  }
  partition_cursor at(std::int32_t p) const { return {c_.id_of("t"), partition_id{p}}; }

  walking_cluster c_;
  leadership_return return_;
};

TEST_F(catch_up, a_lagging_replica_is_found_on_either_side_of_the_hint) {
  rejoin({0, 2});
  EXPECT_EQ(find_lagging_replica(c_.image(), restarted), at(1));
  EXPECT_EQ(find_lagging_replica(c_.image(), restarted, at(2)), at(1));
  rejoin({1});
  EXPECT_FALSE(find_lagging_replica(c_.image(), restarted, at(1)));
}

TEST_F(catch_up, offline_partitions_do_not_block_a_cold_start) {
  c_.fence(2).fence(3);
  ASSERT_EQ(leaders(), "-1-1-1");
  EXPECT_FALSE(find_lagging_replica(c_.image(), restarted));
}

TEST_F(catch_up, a_replica_that_is_being_added_does_not_count) {
  rejoin({1, 2});
  auto state = c_.state("t");
  state.adding_replicas = list_of({1});
  c_.change("t", state);
  EXPECT_FALSE(find_lagging_replica(c_.image(), restarted));
}

TEST_F(catch_up, leadership_returns_one_pass_after_the_broker_is_in_sync) {
  rejoin({0, 1});
  run_passes(3);
  EXPECT_EQ(leaders(), "222");
  rejoin({2});
  run_passes(1);
  EXPECT_EQ(leaders(), "222");
  EXPECT_TRUE(return_.is_needed(c_.image(), c_.config_));
  run_passes(1);
  EXPECT_EQ(leaders(), "111");
  EXPECT_FALSE(return_.is_needed(c_.image(), c_.config_));
}

TEST_F(catch_up, another_restart_begins_the_wait_again) {
  rejoin({0, 1, 2});
  run_passes(1);
  c_.fence(1).restart(1, false).unfence(1);
  rejoin({0, 1, 2});
  run_passes(1);
  EXPECT_EQ(leaders(), "222");
  run_passes(1);
  EXPECT_EQ(leaders(), "111");
}

TEST_F(catch_up, a_broker_that_was_only_fenced_waits_for_the_periodic_election) {
  rejoin({0, 1, 2});
  run_passes(2);
  c_.fence(1).unfence(1);
  EXPECT_FALSE(return_.is_needed(c_.image(), c_.config_));
}

TEST_F(catch_up, nothing_is_needed_without_automatic_leader_rebalancing) {
  c_.config_.auto_leader_rebalance_enable = false;
  EXPECT_FALSE(return_.is_needed(c_.image(), c_.config_));
}

}  // namespace
}  // namespace jackdaw::controller
