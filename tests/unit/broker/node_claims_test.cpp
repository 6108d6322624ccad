// Several processes that say to be one node.
#include "quorum/node_claims.hpp"

#include <gtest/gtest.h>

#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::broker {
namespace {

class node_claims_test : public ::testing::Test {
 protected:
  using verdict = node_claims::verdict;
  static constexpr uuid own_disk{1, 1};
  static constexpr uuid new_disk{1, 2};

  verdict hear(const char* host, const uuid& disk, bool follows_another = false) {
    return claims.judge({broker_id{2}, host, 9093}, disk, {voters, image, follows_another}, now);
  }
  void wait(int ms) { now += std::chrono::milliseconds(ms); }

  node_claims claims;
  raft::voter_set voters{{{broker_id{2}, own_disk, "old", 9093}}};
  metadata::image image;
  time_point now{};
};

TEST_F(node_claims_test, a_clone_is_a_double_as_long_as_the_original_is_heard) {
  EXPECT_EQ(hear("old", own_disk), verdict::believed_as_voter);
  wait(900);
  EXPECT_EQ(hear("clone", own_disk), verdict::is_double);
  EXPECT_EQ(hear("clone", {}), verdict::is_double);
  wait(200);
  EXPECT_EQ(hear("clone", own_disk), verdict::believed_as_voter) << "the voter has moved";
}

TEST_F(node_claims_test, a_clone_that_waits_gains_nothing_by_a_pause_or_a_restart_of_the_original) {
  for (int i = 0; i < 4; ++i) {
    hear("old", own_disk);
    EXPECT_EQ(hear("clone", own_disk), verdict::is_double);
    wait(500);
  }
  EXPECT_TRUE(claims.has_double(broker_id{2}, now));
  for (int i = 1; i < 20; ++i, wait(500)) {
    if (i == 6) claims.forget(broker_id{2});
    EXPECT_EQ(hear("clone", own_disk), verdict::is_double) << i;
  }
  EXPECT_EQ(hear("clone", own_disk), verdict::believed_as_voter) << "the original is lost";
  EXPECT_FALSE(claims.has_double(broker_id{2}, now));
}

TEST_F(node_claims_test, a_clone_that_waits_gains_nothing_by_a_pause_of_the_node_that_judges) {
  for (int i = 0; i < 4; ++i, wait(500)) {
    hear("old", own_disk);
    hear("clone", own_disk);
  }
  wait(20'000);
  claims.did_not_listen(std::chrono::seconds(20));
  EXPECT_EQ(hear("clone", own_disk), verdict::is_double);
}

TEST_F(node_claims_test, the_registered_process_displaces_a_double_at_whatever_address_it_names) {
  constexpr uuid registered{7, 7};
  metadata::image_builder builder(metadata::image::empty());
  ASSERT_TRUE(builder.apply(metadata::broker_registered{broker_id{4}, broker_epoch{1}, registered, {}, {}}));
  const auto judge = [&](const char* host, const uuid& incarnation) {
    peer_address from{broker_id{4}, host, 9093};
    from.incarnation = incarnation;
    return claims.judge(from, own_disk, {voters, builder.current()}, now);
  };
  EXPECT_EQ(judge("clone", uuid{8, 8}), verdict::believed);
  EXPECT_EQ(judge("original", registered), verdict::believed);
  EXPECT_EQ(judge("clone", uuid{8, 8}), verdict::is_double);
}

TEST_F(node_claims_test, a_node_that_changes_its_address_to_and_fro_is_no_double_of_itself) {
  hear("old", own_disk);
  EXPECT_EQ(hear("new", own_disk), verdict::is_double);
  wait(3000);
  hear("old", own_disk);
  wait(2000);
  EXPECT_EQ(hear("new", own_disk), verdict::believed_as_voter);
}

TEST_F(node_claims_test, each_double_that_stays_gets_notices) {
  std::map<std::string, std::vector<int>> notices;
  for (int i = 0; i < 14; ++i, wait(500)) {
    hear("old", own_disk);
    for (const auto* host : {"a", "b"}) {
      hear(host, new_disk);
      if (const int n = claims.take_notice({broker_id{2}, host, 9093}, now)) notices[host].push_back(n);
    }
  }
  for (const auto* host : {"a", "b"}) EXPECT_EQ(notices[host], (std::vector{1, 2})) << host;
}

TEST_F(node_claims_test, a_voter_that_was_killed_may_be_back_elsewhere_at_once) {
  hear("old", own_disk);
  claims.forget(broker_id{2});
  EXPECT_EQ(hear("new", own_disk), verdict::believed_as_voter);
}

TEST_F(node_claims_test, the_node_that_the_log_means_displaces_one_that_was_heard_first) {
  for (const auto& disk : {own_disk, new_disk}) {
    wait(2000);
    EXPECT_NE(hear("other", disk), verdict::is_double);
    EXPECT_EQ(hear("old", own_disk), verdict::believed_as_voter);
    EXPECT_EQ(hear("other", disk), verdict::is_double);
  }
}

TEST_F(node_claims_test, a_follower_takes_no_voter_of_a_restored_copy_for_its_own) {
  EXPECT_EQ(hear("restored", own_disk, true), verdict::left_to_leader);
  EXPECT_EQ(hear("old", own_disk, true), verdict::believed_as_voter);
}

TEST_F(node_claims_test, a_new_machine_speaks_for_a_voter_that_stays_silent) {
  EXPECT_EQ(hear("new", new_disk), verdict::believed);
  wait(6000);
  hear("old", {});
  wait(6000);
  EXPECT_EQ(hear("new", new_disk), verdict::believed) << "the voter has greeted meanwhile";
  wait(4000);
  EXPECT_EQ(hear("new", new_disk), verdict::believed_as_voter);
}

}  // namespace
}  // namespace jackdaw::broker
