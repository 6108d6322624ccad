// All nodes crash, and some restart with corruption that no checkpoint shows. No acknowledged record may be lost.
#include "damaged_replicas.hpp"

namespace jackdaw::testing {
namespace {

class corruption_after_crash : public damaged_replicas {
 protected:
  // Corrupts the last batch on all nodes but one, before the high watermark is checkpointed.
  void crash_all_and_corrupt(broker_id intact, std::size_t byte, crash_kind kind = crash_kind::process) {
    ASSERT_NO_FATAL_FAILURE(begin(1, {{"min.insync.replicas", "2"},
                                      {"jackdaw.write.caching", "true"},
                                      {"flush.messages", kind == crash_kind::process ? "100" : "1"}}));
    write(n1, "a");
    const auto end_of_a = cluster.disk(n1).file_size(path).value();
    write(n1, "b");
    for (const auto id : {n1, n2, n3}) kill(id, kind);
    for (const auto id : {n1, n2, n3}) {
      if (id != intact) cluster.disk(id).flip_bit(path, end_of_a + byte, 3);
    }
  }
  void expect_no_loss() {
    ASSERT_NO_FATAL_FAILURE(start_all());
    EXPECT_EQ(write_to_leader("c"), "2");
    ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{3}); }));
    EXPECT_EQ(content_at(n1).at(1), "1/0:b");
    expect_equal();
  }

  const std::string path = "/data/t-0/00000000000000000000.log";
};

TEST_P(corruption_after_crash, a_last_batch_is_fetched_again_after_all_nodes_crashed) {
  ASSERT_NO_FATAL_FAILURE(crash_all_and_corrupt(cluster.ids()[GetParam() % 3], GetParam() % 2 == 0 ? 10 : 65));
  expect_no_loss();
}

TEST_P(corruption_after_crash, a_last_batch_is_fetched_again_if_its_leader_epoch_is_too_high) {
  ASSERT_NO_FATAL_FAILURE(crash_all_and_corrupt(cluster.ids()[GetParam() % 3], 13));
  expect_no_loss();
}

TEST_P(corruption_after_crash, a_leader_epoch_that_is_too_high_does_not_win_a_longest_log_election) {
  ASSERT_NO_FATAL_FAILURE(crash_all_and_corrupt(cluster.ids()[GetParam() % 3], 13, crash_kind::worst));
  expect_no_loss();
}

TEST_P(corruption_after_crash, a_last_batch_is_fetched_again_after_a_second_crash_during_recovery) {
  ASSERT_NO_FATAL_FAILURE(crash_all_and_corrupt(n3, 65));
  const auto size = cluster.disk(n1).file_size(path).value();
  for (const auto id : {n1, n2, n3}) cluster.start(id);
  ASSERT_TRUE(cluster.run_until([&] { return cluster.disk(n1).file_size(path).value() < size; }));
  for (const auto id : {n1, n2, n3}) kill(id);
  expect_no_loss();
}

TEST_P(corruption_after_crash, a_replica_with_a_corrupt_topic_id_does_not_lead_with_an_empty_log) {
  ASSERT_NO_FATAL_FAILURE(begin(1, {{"min.insync.replicas", "2"}}));
  write(n1, "a");
  if (GetParam() % 2 == 0) cluster.run_for(std::chrono::seconds(6));  // the high watermark is checkpointed
  for (const auto id : {n1, n2, n3}) {
    if (GetParam() % 3 == 0) cluster.shut_down(id);  // the next start then knows the topics before it opens any log
    GetParam() % 3 == 0 ? client.forget(id) : kill(id);
  }
  const std::string other = "version: 0\ntopic_id: " + to_string(uuid{77, 77}) + '\n';
  const bytes_view parts[] = {as_bytes(other)};
  for (const auto id : {n1, n2})
    ASSERT_TRUE(
        cluster.disk(id).open("/data/t-0/partition.metadata", log::open_mode::truncate).value()->write_at(parts, 0));
  ASSERT_NO_FATAL_FAILURE(start_all());
  EXPECT_EQ(write_to_leader("b"), "1");
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{2}); }));
  expect_equal();
}

INSTANTIATE_TEST_SUITE_P(seeds, corruption_after_crash, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
