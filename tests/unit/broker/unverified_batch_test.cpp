// A follower that restarts with a gap before its last batch, which corruption or compaction can leave.
#include <gmock/gmock.h>

#include "damaged_replicas.hpp"
#include "partitions/replication/unverified_batch.hpp"

namespace jackdaw::testing {
namespace {

class gap_before_last_batch : public damaged_replicas {
 protected:
  void write_twelve_batches(const settings& of_topic = {}) {
    ASSERT_NO_FATAL_FAILURE(begin(1, of_topic));
    for (int i = 0; i < 12; ++i) {
      positions.push_back(i == 0 ? 0 : cluster.disk(n3).file_size(path).value());
      write(n1, std::string(GetParam() % 2 == 0 ? 1 : 5000, static_cast<char>('a' + i)));  // large ones are indexed
    }
    cluster.run_for(std::chrono::seconds(6));  // the high watermark is checkpointed
  }
  void add_four_to_base_offset(broker_id id, std::size_t batch) {
    cluster.disk(id).flip_bit(path, positions[batch] + 7, 2);
  }
  void expect_complete_after_restart() {
    for (int i = 0; i < 10; ++i) write(n1, "later", 1);
    cluster.start(n3);
    ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n2, n3}) && all_have(offset{22}); }));
    EXPECT_EQ(content_at(n3).size(), 22U);
    expect_equal();
  }

  const std::string path = "/data/t-0/00000000000000000000.log";
  std::vector<std::uint64_t> positions;
};

TEST_P(gap_before_last_batch, is_filled_from_the_leader) {
  ASSERT_NO_FATAL_FAILURE(write_twelve_batches());
  kill(n3);
  add_four_to_base_offset(n3, 11);
  expect_complete_after_restart();
}

TEST_P(gap_before_last_batch, is_filled_if_recovery_has_truncated_the_following_batches) {
  ASSERT_NO_FATAL_FAILURE(write_twelve_batches());
  kill(n3);
  add_four_to_base_offset(n3, 1);
  expect_complete_after_restart();
}

TEST_P(gap_before_last_batch, is_filled_on_an_eligible_leader_replica) {
  ASSERT_NO_FATAL_FAILURE(write_twelve_batches({{"min.insync.replicas", "3"}}));
  kill(n3);
  add_four_to_base_offset(n3, 11);
  ASSERT_TRUE(cluster.run_until([this] { return state_at(n1)->elr.contains(n3); }));
  expect_complete_after_restart();
}

TEST_P(gap_before_last_batch, is_truncated_if_the_leader_has_deleted_the_batch) {
  ASSERT_NO_FATAL_FAILURE(write_twelve_batches({{"min.insync.replicas", "3"}}));
  kill(n3);
  add_four_to_base_offset(n3, 11);
  ASSERT_TRUE(cluster.run_until([this] { return state_at(n1)->elr.contains(n3); }));
  const auto deleted = delete_before(n1, 12, std::chrono::seconds(1));
  ASSERT_TRUE(cluster.run_until([&] { return deleted->arrived; }));
  for (int i = 0; i < 10; ++i) write(n1, "later", 1);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{22}); }));
  cluster.run_for(std::chrono::seconds(1));
  EXPECT_EQ(content_at(n3).size(), 10U);
  expect_equal();
}

TEST_P(gap_before_last_batch, costs_no_record_before_the_leader_responds) {
  ASSERT_NO_FATAL_FAILURE(write_twelve_batches());
  kill(n3);
  add_four_to_base_offset(n3, 11);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n2}); }));
  kill(n1, crash_kind::process, false);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return at(n3) != nullptr; }));
  while (state_at(n2)->leader == n1) {
    ASSERT_EQ(end_at(n3), offset{16});
    cluster.run_for(std::chrono::milliseconds(10));
  }
  ASSERT_TRUE(cluster.run_until([this] { return end_at(n3) == offset{12}; }));
  EXPECT_EQ(content_at(n3), content_at(n2));
}

TEST_P(gap_before_last_batch, does_not_win_an_election_after_all_nodes_crashed) {
  ASSERT_NO_FATAL_FAILURE(write_twelve_batches());
  for (const auto id : {n1, n2, n3}) kill(id);
  add_four_to_base_offset(n1, 11);
  ASSERT_NO_FATAL_FAILURE(start_all());
  EXPECT_EQ(write_to_leader("later"), "12");
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{13}); }));
  expect_equal();
}

TEST_P(gap_before_last_batch, does_not_count_in_a_longest_log_election) {
  ASSERT_NO_FATAL_FAILURE(write_twelve_batches());
  kill(n3);
  add_four_to_base_offset(n3, 11);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n2}); }));
  decide([](auto& s) {
    s.leader = broker_id{};
    s.isr = {};
    ++s.leader_epoch;
  });
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return at(n3) != nullptr; }));
  EXPECT_EQ(write_to_leader("later"), "12");
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{13}); }));
  expect_equal();
}

TEST_P(gap_before_last_batch, stays_if_the_leader_has_it_too) {
  ASSERT_NO_FATAL_FAILURE(write_twelve_batches());
  for (const auto id : {n1, n2, n3}) kill(id);
  for (const auto id : {n1, n2, n3}) add_four_to_base_offset(id, 11);
  ASSERT_NO_FATAL_FAILURE(start_all());
  EXPECT_EQ(write_to_leader("later"), "16");
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{17}); }));
  for (const auto id : {n1, n2, n3}) EXPECT_EQ(at(id)->log().truncations(), 0U);
  expect_equal();
}

TEST_P(gap_before_last_batch, that_a_follower_has_copied_does_not_look_corrupt_after_a_crash) {
  ASSERT_NO_FATAL_FAILURE(write_twelve_batches({{"jackdaw.write.caching", "true"}}));
  for (const auto id : {n1, n2, n3}) kill(id);
  for (const auto id : {n1, n2}) add_four_to_base_offset(id, 11);
  ASSERT_TRUE(cluster.disk(n3).open(path, log::open_mode::write_existing).value()->truncate(positions[5]));
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{16}); }));
  kill(n3);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return at(n3) != nullptr; }));
  EXPECT_EQ(at(n3)->log().segment_count(), 2U);
  EXPECT_EQ(broker::unverified_batch::of(*at(n3)), nullptr);
}

INSTANTIATE_TEST_SUITE_P(seeds, gap_before_last_batch, ::testing::Range<std::uint64_t>(1, 3));

}  // namespace
}  // namespace jackdaw::testing
