// Partitions on three nodes: what the leader takes is on the others before it is acknowledged, who stays away leaves
// the in-sync replicas, and whoever leads next has all that was acknowledged.
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using values = std::vector<std::string>;
using std::chrono::milliseconds;

class replication : public replication_test {
 protected:
  void begin(int partitions = 1, const settings& of_topic = {}) {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(partitions, of_topic));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
  }
  // All three, once the dead and the cut off are back.
  void expect_equal(const values& content, std::int32_t partition = 0) {
    for (const auto id : cluster.ids()) EXPECT_EQ(content_at(id, partition), content) << "node " << id.value();
  }
};

TEST_P(replication, acks_all_is_answered_when_all_in_sync_have_the_records_without_waiting_for_anything_else) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto began = cluster.now();
  EXPECT_EQ(write(n1, "a").error_code, error_code::none);
  EXPECT_LT(cluster.now() - began, milliseconds(200));
  EXPECT_EQ(end_at(n2), offset{1});
  EXPECT_EQ(end_at(n3), offset{1});
  EXPECT_EQ(write(n1, "b").base_offset, offset{1});
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{2}); }));
  expect_equal({"0/0:a", "1/0:b"});
}

TEST_P(replication, a_follower_that_dies_leaves_the_isr_and_comes_back) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  kill(n3, crash_kind::process, false);
  const auto waits = send(n1, "b");
  cluster.run_for(milliseconds(300));
  EXPECT_FALSE(waits->arrived) << "it is in sync until nobody reaches it";
  ASSERT_TRUE(cluster.run_until([&] { return waits->arrived; }));
  EXPECT_EQ(row_of(waits).error_code, error_code::none);
  EXPECT_TRUE(has_isr(n1, {n1, n2}));
  write(n1, "c");
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([&] { return has_isr(n1, {n1, n2, n3}) && all_have(offset{3}); }));
  expect_equal({"0/0:a", "1/0:b", "2/0:c"});
}

TEST_P(replication, the_next_leader_has_what_was_acknowledged_and_the_old_ones_tail_is_cut_by_epoch) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  cluster.cut_off(n1);
  EXPECT_EQ(write(n1, "lost", 1).base_offset, offset{1});
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2); }));
  EXPECT_EQ(write(n2, "b").base_offset, offset{1});
  cluster.cut_off(n1, false);
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{2}) && has_isr(n2, {n1, n2, n3}); }));
  expect_equal({"0/0:a", "1/1:b"});
}

TEST_P(replication, a_change_of_the_leader_costs_a_few_exchanges_not_a_poll) {
  ASSERT_NO_FATAL_FAILURE(begin(3));
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(cluster.run_until([&] { return at(n3, i) != nullptr; }));
  cluster.run_for(milliseconds(700));  // every link waits at its leader
  elect(n2, 0);
  const auto began = cluster.now();
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2); }));
  EXPECT_EQ(write(n2, "a").error_code, error_code::none);
  EXPECT_LT(cluster.now() - began, milliseconds(250));
}

TEST_P(replication, the_next_leader_knows_the_batches_of_idempotent_producers) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto by = [](std::int32_t sequence) { return written_by{producer_id{7}, producer_epoch{0}, sequence}; };
  write(n1, "a", -1, by(0));
  write(n1, "b", -1, by(1));
  elect(n3);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n3); }));
  const auto again = write(n3, "b", -1, by(1));
  EXPECT_EQ(again.error_code, error_code::none);
  EXPECT_EQ(again.base_offset, offset{1});
  for (const auto error : {error_code::not_enough_replicas, error_code::out_of_order_sequence_number})
    EXPECT_EQ(write(n3, "d", -1, by(3)).error_code, error);
  EXPECT_EQ(write(n3, "c", -1, by(2)).base_offset, offset{2});
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{3}); }));
  expect_equal({"0/0:a", "1/0:b", "2/1:c"});
}

TEST_P(replication, with_flush_messages_what_is_acknowledged_is_on_the_disks_of_all) {
  ASSERT_NO_FATAL_FAILURE(begin(1, {{"flush.messages", "1"}}));
  const auto began = cluster.now();
  for (int i = 1; i <= 5; ++i) {
    EXPECT_EQ(write(n1, "a").error_code, error_code::none);
    for (const auto id : cluster.ids()) EXPECT_EQ(at(id)->log().recovery_point(), offset{i}) << "node " << id.value();
  }
  EXPECT_LT(cluster.now() - began, milliseconds(700));
}

TEST_P(replication, fewer_in_sync_than_asked_for_refuse_before_anything_is_written) {
  ASSERT_NO_FATAL_FAILURE(begin(1, {{"min.insync.replicas", "3"}}));
  EXPECT_EQ(write(n1, "a").error_code, error_code::none);
  kill(n2);
  ASSERT_TRUE(cluster.run_until([this] {
    static_cast<void>(send(n1, "x", 1));  // what it lags behind
    cluster.run_for(milliseconds(100));
    return has_isr(n1, {n1, n3});
  }));
  const auto end = end_at(n1);
  EXPECT_EQ(write(n1, "b").error_code, error_code::not_enough_replicas);
  EXPECT_EQ(end_at(n1), end);
  cluster.start(n2);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n2, n3}); }));
  EXPECT_EQ(write(n1, "b").error_code, error_code::none);
}

TEST_P(replication, the_start_of_the_log_follows_and_who_ends_before_it_begins_anew_there) {
  ASSERT_NO_FATAL_FAILURE(begin());
  for (const auto* v : {"a", "b"}) write(n1, v);
  kill(n3);
  for (const auto* v : {"c", "d", "e"}) write(n1, v);
  const auto deleted = delete_before(n1, 4);
  ASSERT_TRUE(cluster.run_until([&] { return deleted->arrived; }));
  ASSERT_EQ(at(n2)->log().log_start_offset(), offset{4});
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{5}) && has_isr(n1, {n1, n2, n3}); }));
  expect_equal({"4/0:e"});
}

TEST_P(replication, a_topic_is_deleted_while_it_is_followed) {
  ASSERT_NO_FATAL_FAILURE(begin(2));
  write(n1, "a");
  const auto waits = send(n1, "b");
  submit([this](const metadata::image&, random_source&) {
    return std::vector<metadata::record>{metadata::topic_deleted{topic}};
  });
  ASSERT_TRUE(cluster.run_until([&] { return waits->arrived; }));
  cluster.run_for(std::chrono::seconds(2));
  for (const auto id : cluster.ids()) {
    EXPECT_EQ(at(id), nullptr);
    EXPECT_FALSE(cluster.disk(id).exists("/data/t-0")) << "node " << id.value();
  }
}

INSTANTIATE_TEST_SUITE_P(seeds, replication, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

// A leader that takes requests and never answers.
class silent_leader : public replication_test {
 protected:
  silent_leader() : replication_test({"replica.lag.time.max.ms=60000", "replica.socket.timeout.ms=2000"}) {}
};

TEST_P(silent_leader, is_asked_anew_after_the_socket_timeout) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(make_topic(1));
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
  write(n1, "a");
  cluster.lost_percent = 100;
  cluster.run_for(milliseconds(600));  // what is asked and answered now is lost
  cluster.lost_percent = 0;
  const auto began = cluster.now();
  const auto leader = [this] { return state_at(n1)->leader; };
  const auto answer = send(leader(), "b");
  ASSERT_TRUE(cluster.run_until([&] { return answer->arrived; }));
  EXPECT_EQ(row_of(answer).error_code, error_code::none);
  EXPECT_LT(cluster.now() - began, std::chrono::seconds(5));
}

INSTANTIATE_TEST_SUITE_P(seeds, silent_leader, ::testing::Range(std::uint64_t{1}, std::uint64_t{4}));

// What was known to be committed is so after a restart, whoever leads then.
class replication_restarts : public replication_test {};

TEST_P(replication_restarts, the_high_watermark_of_followers_survives_by_its_checkpoint) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(make_topic(1));
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
  for (const auto* v : {"a", "b"}) write(n1, v);
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{2}); }));
  cluster.run_for(std::chrono::milliseconds(5'500));
  for (const auto id : cluster.ids()) kill(id);
  cluster.start(n2);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until(
      [this] { return cluster.is_ready(n2) && cluster.is_ready(n3) && at(n2) != nullptr && at(n3) != nullptr; }));
  EXPECT_EQ(high_watermark_at(n2), offset{2});
  EXPECT_EQ(high_watermark_at(n3), offset{2});
  decide([](auto& s) {
    s.isr = broker_list{n2, n3};
    s.leader = n2;
    ++s.leader_epoch;
  });
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2); }));
  EXPECT_EQ(high_watermark_at(n2), offset{2});
  const auto epoch = std::to_string(at(n2)->epoch().value());
  EXPECT_EQ(write(n2, "c").error_code, error_code::none);
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{3}); }));
  for (const auto id : cluster.ids()) EXPECT_EQ(content_at(id), (values{"0/0:a", "1/0:b", "2/" + epoch + ":c"}));
}

// A broker that starts reads old states of the cluster before it hears of the newest.
TEST_P(replication, a_state_that_is_older_than_the_log_makes_no_leader) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(make_topic(1));
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr; }));
  write(n1, "a");
  elect(n2);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2) && !leads(n1); }));
  log_at(n1).assign_epoch(leader_epoch{9}, end_at(n1));
  const auto epochs = at(n1)->log().epochs();
  elect(n1);
  ASSERT_TRUE(cluster.run_until([this] { return state_at(n1)->leader == n1 && !leads(n2); }));
  EXPECT_FALSE(leads(n1));
  EXPECT_EQ(at(n1)->log().epochs(), epochs);
  decide([](auto& s) { s.leader_epoch = leader_epoch{10}; });
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
  EXPECT_EQ(write(n1, "b").error_code, error_code::none);
}

INSTANTIATE_TEST_SUITE_P(seeds, replication_restarts, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
