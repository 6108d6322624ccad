// Which decisions need a leader handover.
#include "jackdaw/controller/planned_moves.hpp"

#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/silent_brokers.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

class handover_need : public ::testing::Test {
 protected:
  static constexpr broker_id leader{1}, follower{2};

  handover_need() {
    c_.brokers(2);
    for (const int id : {1, 2}) c_.restart(id, true).unfence(id);
    c_.topic("replicated", 1, {leader, follower}).topic("single", 1, {leader});
  }
  std::size_t moves_of(const std::vector<metadata::record>& records) const {
    return planned_moves(c_.image(), records).size();
  }
  std::size_t moves_of_election(metadata::broker_list lost = {}) const {
    auto state = c_.state("replicated");
    state.leader = follower;
    state.lost_replicas = std::move(lost);
    return moves_of({metadata::partition_changed{c_.image().find_topic("replicated")->id(), partition_id{0}, state}});
  }

  walking_cluster c_;
};

TEST_F(handover_need, an_election_needs_one) { EXPECT_EQ(moves_of_election(), 1U); }

TEST_F(handover_need, a_shutdown_needs_one_for_partitions_with_a_successor) {
  EXPECT_EQ(moves_of(begin_shutdown(c_.image(), leader, c_.epoch_of(1)).records), 1U);
}

TEST_F(handover_need, failures_need_none) {
  EXPECT_EQ(moves_of_election({leader}), 0U);
  EXPECT_EQ(moves_of(leave_out_broker(c_.image(), leader)), 0U);
  c_.apply(fence_broker(c_.image(), leader, c_.epoch_of(1)).records);
  EXPECT_EQ(moves_of_election(), 0U);
}

}  // namespace
}  // namespace jackdaw::controller
