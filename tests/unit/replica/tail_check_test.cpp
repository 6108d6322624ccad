#include "jackdaw/replica/tail_check.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace jackdaw::replica {
namespace {

using enum tail_check::verdict::kind;

class tail_check_verdict : public ::testing::Test {
 protected:
  void extends(std::size_t peer, int epoch, int end) {
    check.on_response(peers[peer].id, {peers[peer].registration, true, leader_epoch{epoch}, offset{end}});
  }
  void does_not_extend(std::size_t peer) { check.on_response(peers[peer].id, {peers[peer].registration}); }
  tail_check::verdict decide(tail_check::waits_for waits = {true, true}) const { return check.decide(peers, waits); }

  std::vector<tail_check::peer> peers{{broker_id{2}, broker_epoch{20}, true}, {broker_id{3}, broker_epoch{30}, true}};
  tail_check check;
};

TEST_F(tail_check_verdict, is_confirmed_once_all_replicas_are_ruled_out) {
  does_not_extend(0);
  EXPECT_EQ(decide().what, wait);
  does_not_extend(1);
  EXPECT_EQ(decide().what, confirmed);
}

TEST_F(tail_check_verdict, online_and_offline_replicas_time_out_separately) {
  does_not_extend(0);
  EXPECT_EQ(decide({.online = true}).what, wait);
  EXPECT_EQ(decide({.offline = true}).what, timed_out);
  peers[1].is_online = false;
  EXPECT_EQ(decide({.online = true}).what, timed_out);
  EXPECT_EQ(decide({.offline = true}).what, wait);
}

TEST_F(tail_check_verdict, a_later_epoch_wins_over_a_higher_offset) {
  extends(0, 4, 100);
  EXPECT_EQ(decide().what, wait);
  EXPECT_EQ(decide({}).replica.id, broker_id{2});
  extends(1, 5, 11);
  EXPECT_EQ(decide().what, hand_over);
  EXPECT_EQ(decide().replica.id, broker_id{3});
}

TEST_F(tail_check_verdict, a_restart_invalidates_a_longer_log) {
  does_not_extend(0);
  extends(1, 5, 11);
  peers[1].registration = broker_epoch{31};
  EXPECT_EQ(decide().what, wait);
  EXPECT_EQ(decide({}).what, timed_out);
}

TEST_F(tail_check_verdict, an_eligible_replica_wins_over_a_later_epoch) {
  peers[0].is_eligible = true;
  extends(0, 4, 12);
  extends(1, 5, 11);
  EXPECT_EQ(decide().replica.id, broker_id{2});
}

TEST_F(tail_check_verdict, an_offline_replica_with_a_longer_log_gets_the_timeout_of_an_online_one) {
  does_not_extend(0);
  extends(1, 5, 11);
  peers[1].is_online = false;
  EXPECT_EQ(decide({.online = true}).what, wait);
  check.expire();
  EXPECT_FALSE(check.is_ruled_out(peers[0].id));
  does_not_extend(0);
  EXPECT_EQ(decide({.online = true}).what, wait);
  peers[1].is_online = true;
  EXPECT_EQ(decide({}).what, timed_out);
}

}  // namespace
}  // namespace jackdaw::replica
