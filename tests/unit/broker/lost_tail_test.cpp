// All nodes crash, and some logs lose whole batches that no checkpoint covers, so only another replica can tell.
#include "damaged_replicas.hpp"
#include "partitions/replication/tail_checks.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::seconds;

class lost_tail : public damaged_replicas {
 protected:
  void write_two_batches(const std::string& min_isr) {
    ASSERT_NO_FATAL_FAILURE(begin(1, {{"min.insync.replicas", min_isr}}));
    write(n1, "a");
    end_of_a = cluster.disk(n1).file_size(path).value();
    write(n1, "b");
  }
  void crash_all_and_truncate(broker_id intact, std::uint64_t size) {
    for (const auto id : {n1, n2, n3}) kill(id);
    for (const auto id : {n1, n2, n3}) {
      if (id == intact) continue;
      ASSERT_TRUE(cluster.disk(id).open(path, log::open_mode::write_existing).value()->truncate(size));
    }
  }
  void start_two() {
    for (const auto id : {n1, n2}) cluster.start(id);
    ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n1) && cluster.is_ready(n2); }));
  }
  // Otherwise the third node may be the last ISR member, for which the controller waits.
  void elect_first_node(bool is_unclean = false) {
    decide([is_unclean](metadata::partition_state& s) {
      s.isr = broker_list{s.leader = n1};
      s.elr = s.last_known_elr = {};
      s.leader_recovering = is_unclean;
      ++s.leader_epoch;
    });
  }
  void expect_no_loss() {
    EXPECT_EQ(write_to_leader("c"), "2");
    ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{3}); }));
    EXPECT_TRUE(content_at(n1).at(1).ends_with(":b"));
    expect_equal();
  }
  broker_id any_node() { return cluster.ids()[GetParam() % 3]; }

  const std::string path = "/data/t-0/00000000000000000000.log";
  std::uint64_t end_of_a = 0;
};

TEST_P(lost_tail, the_longest_log_leads) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches(GetParam() % 2 == 0 ? "1" : "2"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(any_node(), end_of_a));
  for (const auto id : {n1, n2, n3}) cluster.start(id);
  const auto started = cluster.now();
  expect_no_loss();
  EXPECT_LT(cluster.now() - started, seconds(9)) << "the comparison timed out";
}

TEST_P(lost_tail, an_emptied_log_does_not_lead) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(any_node(), 0));
  ASSERT_NO_FATAL_FAILURE(start_all());
  expect_no_loss();
}

TEST_P(lost_tail, a_vanished_log_does_not_lead) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2"));
  for (const auto id : {n1, n2, n3}) kill(id);
  for (const auto id : {n1, n2, n3}) {
    if (id == any_node()) continue;
    ASSERT_TRUE(cluster.disk(id).remove_all("/data/t-0"));
  }
  ASSERT_NO_FATAL_FAILURE(start_all());
  expect_no_loss();
}

TEST_P(lost_tail, a_whole_leader_epoch_is_recovered) {
  ASSERT_NO_FATAL_FAILURE(begin(1, {{"min.insync.replicas", "2"}}));
  write(n1, "a");
  const auto size = cluster.disk(n1).file_size(path).value();
  elect(n2);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2); }));
  write(n2, "b");
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(any_node(), size));
  ASSERT_NO_FATAL_FAILURE(start_all());
  expect_no_loss();
}

TEST_P(lost_tail, writes_wait_for_an_offline_replica) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("1"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_two());
  elect_first_node();
  EXPECT_FALSE(cluster.run_until([this] { return leads(n1) || leads(n2); }, seconds(5)));
  cluster.start(n3);
  expect_no_loss();
}

TEST_P(lost_tail, a_replica_that_stays_offline_delays_writes_by_one_session_timeout) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(GetParam() % 2 == 0 ? n1 : n2, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_two());
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1) || leads(n2); }, seconds(13)));
  EXPECT_EQ(write_to_leader("c"), "2");
}

TEST_P(lost_tail, an_offline_replica_that_is_being_added_does_not_delay_writes) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("1"));
  for (const auto id : {n1, n2, n3}) kill(id);
  ASSERT_NO_FATAL_FAILURE(start_two());
  submit([](const metadata::image& image, random_source&) {
    return std::vector<metadata::record>{metadata::broker_changed{n3, image.find_broker(n3)->epoch, true}};
  });
  decide([](metadata::partition_state& s) {
    s.isr = broker_list{s.leader = n1};
    s.elr = s.last_known_elr = {};
    s.adding_replicas = broker_list{n3};
    ++s.leader_epoch;
  });
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }, seconds(4)));
  EXPECT_EQ(write_to_leader("c"), "2");
}

TEST_P(lost_tail, a_late_replica_takes_over_if_nothing_was_appended) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_two());
  cluster.run_for(seconds(20));
  ASSERT_TRUE(leads(n1) || leads(n2));
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{2}); }));
  expect_no_loss();
  const auto has_reason = [](const std::string& line) { return line.find("had a longer log") != std::string::npos; };
  EXPECT_TRUE(std::ranges::any_of(cluster.said(*controller()), has_reason));
}

TEST_P(lost_tail, a_graceful_restart_does_not_skip_the_comparison) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("1"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_two());
  elect_first_node();
  cluster.run_for(seconds(4));
  cluster.stop(n1);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.has_stopped(n1); }));
  EXPECT_FALSE(cluster.running_node(n1).close().value()) << "the shutdown was marked as clean";
  for (const auto id : {n1, n2}) kill(id);
  ASSERT_NO_FATAL_FAILURE(start_two());
  elect_first_node();
  cluster.start(n3);
  expect_no_loss();
}

TEST_P(lost_tail, a_replica_that_has_caught_up_fails_over_without_waiting) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2"));
  for (const auto id : {n1, n2, n3}) kill(id);
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{2}); }));
  kill(state_at(n2)->leader);
  const auto killed = cluster.now();
  EXPECT_EQ(write_to_leader("c"), "2");
  EXPECT_LT(cluster.now() - killed, seconds(4));
}

TEST_P(lost_tail, only_a_log_that_contains_the_leaders_extends_it) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  elect(n2);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2); }));
  write(n2, "b");
  write(n2, "c");
  const auto extends = [&](int last_epoch, int start, int end) {
    return broker::extends_leader_log(*at(n3), end_at(n3),
                                      {at(n3)->epoch(), leader_epoch{last_epoch}, offset{start}, offset{end}});
  };
  EXPECT_TRUE(extends(0, 0, 1));
  EXPECT_TRUE(extends(1, 1, 2));
  EXPECT_FALSE(extends(1, 0, 3));
  EXPECT_FALSE(extends(0, 0, 2)) << "the leader's record at offset 1 may have been committed in a later epoch";
  EXPECT_TRUE(extends(-1, 1, 1));
  EXPECT_FALSE(broker::extends_leader_log(*at(n3), offset{9}, {at(n3)->epoch(), {}, offset{5}, offset{5}}))
      << "nothing shows that the logs were equal below offset 5";
}

TEST_P(lost_tail, a_handover_does_not_restore_deleted_records) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2"));
  const auto size = cluster.disk(n1).file_size(path).value();
  write(n1, "c");
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, size));
  ASSERT_NO_FATAL_FAILURE(start_two());
  cluster.run_for(seconds(20));
  const auto deleted = delete_before(state_at(n1)->leader, 1);
  ASSERT_TRUE(cluster.run_until([&] { return deleted->arrived; }));
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{3}); }));
  EXPECT_EQ(content_at(n3), (std::vector<std::string>{"1/0:b", "2/0:c"}));
  expect_equal();
}

TEST_P(lost_tail, the_leader_of_an_unclean_election_compares_too) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("1"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_two());
  elect_first_node(true);
  cluster.run_for(seconds(1));
  cluster.start(n3);
  expect_no_loss();
}

TEST_P(lost_tail, the_comparison_waits_until_a_feature_has_loaded_its_records) {
  struct loader final : broker::partition_extension {
    std::optional<std::string_view> obstacle_to(replica::role role, broker::partition& /*p*/) override {
      return is_loading && role == replica::role::leading ? std::optional<std::string_view>("loading") : std::nullopt;
    }
    bool is_loading = false;
  };
  static loader feature;  // outlives the nodes
  feature.is_loading = true;
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_two());
  for (const auto id : {n1, n2}) cluster.state(id, shard_of(0)).partitions.attach(feature);
  cluster.run_for(seconds(3));
  cluster.start(n3);
  EXPECT_FALSE(cluster.run_until([this] { return leads(n3); }, seconds(4)));
  feature.is_loading = false;
  expect_no_loss();
}

TEST_P(lost_tail, a_follower_of_a_running_leader_does_not_wait_for_an_offline_replica) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2"));
  kill(n3);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n2, {n1, n2}); }));
  kill(n1);
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n1) && at(n1) != nullptr && has_isr(n1, {n1, n2}); }));
  cluster.run_for(seconds(1));
  elect(n1);
  EXPECT_TRUE(cluster.run_until([this] { return leads(n1); }, seconds(1)));
  cluster.shut_down(n1);
  EXPECT_TRUE(cluster.disk(n1).exists("/data/.kafka_cleanshutdown"));
}

INSTANTIATE_TEST_SUITE_P(seeds, lost_tail, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
