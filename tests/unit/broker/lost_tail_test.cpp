// All nodes crash, and some logs lose whole batches that no checkpoint covers.
#include "damaged_replicas.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::seconds;

class lost_tail : public damaged_replicas {
 protected:
  void write_two_batches(const std::string& min_isr, settings of_topic = {}) {
    of_topic.insert(of_topic.end(), {"min.insync.replicas", min_isr});
    ASSERT_NO_FATAL_FAILURE(begin(1, of_topic));
    write(n1, "a");
    end_of_a = cluster.disk(n1).file_size(path).value();
    write(n1, "b");
  }
  // Then the recovery point shows a loss.
  void sync_two_batches() {
    ASSERT_NO_FATAL_FAILURE(write_two_batches("1", {{"flush.messages", "1"}}));
    cluster.run_for(seconds(100));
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
  // Clients would write to either node if it led.
  void expect_no_leader_among_two() {
    EXPECT_FALSE(cluster.run_until([this] { return leads(n1) || leads(n2); }, seconds(90)));
  }
  void expect_no_loss() {
    EXPECT_EQ(write_to_leader("c"), "2");
    ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{3}); }));
    EXPECT_TRUE(content_at(n1).at(1).ends_with(":b"));
    expect_equal();
  }
  // In the server logs, and in the metric.
  std::pair<bool, bool> reports_unclean_election() {
    const auto is_report = [](const std::string& line) { return line.starts_with("Unclean leader election"); };
    std::pair found{false, false};
    for (const auto id : cluster.ids()) {
      const auto& changes = cluster.state(id, shard_of(0)).partitions.activity().changes;
      found.first = found.first || std::ranges::any_of(cluster.said(id), is_report);
      found.second = found.second || changes.of<metrics::metric::unclean_elections>() != 0;
    }
    return found;
  }
  broker_id any_node() { return cluster.ids()[GetParam() % 3]; }

  const std::string path = "/data/t-0/00000000000000000000.log";
  std::uint64_t end_of_a = 0;
};

TEST_P(lost_tail, the_longest_log_leads) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches(GetParam() % 2 == 0 ? "1" : "2"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(any_node(), end_of_a));
  for (const auto id : {n1, n2, n3}) cluster.start(id);
  expect_no_loss();
}

TEST_P(lost_tail, a_tie_is_no_unclean_election) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches(GetParam() % 2 == 0 ? "1" : "2"));
  for (const auto id : {n1, n2, n3}) kill(id);
  ASSERT_NO_FATAL_FAILURE(start_all());
  expect_no_loss();
  EXPECT_EQ(reports_unclean_election(), std::pair(false, false));
}

TEST_P(lost_tail, a_tie_below_the_checkpointed_high_watermark_is_an_unclean_election) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2", {{"jackdaw.write.caching", "true"}}));
  cluster.run_for(seconds(11));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(broker_id{}, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_all());
  EXPECT_EQ(write_to_leader("c"), "1");
  cluster.run_for(seconds(1));
  EXPECT_TRUE(reports_unclean_election().first);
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

TEST_P(lost_tail, writes_wait_for_the_only_complete_replica_without_a_timeout) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches(GetParam() % 2 == 0 ? "1" : "2"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_two());
  expect_no_leader_among_two();
  cluster.start(n3);
  expect_no_loss();
}

TEST_P(lost_tail, another_restart_does_not_hide_the_loss) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches(GetParam() % 3 == 0 ? "2" : "1"));
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  for (const int ms : {0, 1, 3, 10, 30, 100, 15'000}) {
    ASSERT_NO_FATAL_FAILURE(start_two());
    cluster.run_for(std::chrono::milliseconds(ms));
    if (GetParam() % 2 == 0) {
      cluster.shut_down(n1);
      client.forget(n1);
    } else {
      kill(n1);
    }
    kill(n2);
  }
  ASSERT_NO_FATAL_FAILURE(start_two());
  expect_no_leader_among_two();
  cluster.start(n3);
  expect_no_loss();
}

TEST_P(lost_tail, a_log_that_was_emptied_after_a_deletion_does_not_lead) {
  ASSERT_NO_FATAL_FAILURE(begin(1, {{"min.insync.replicas", "2"}}));
  write(n1, "a");
  const auto size = cluster.disk(n1).file_size(path).value();
  const auto deleted = delete_before(n1, 1);
  ASSERT_TRUE(cluster.run_until([&] { return deleted->arrived; }));
  write(n1, "b");
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(any_node(), size));
  ASSERT_NO_FATAL_FAILURE(start_all());
  EXPECT_EQ(write_to_leader("c"), "2");
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{3}); }));
  EXPECT_EQ(content_at(n1).front(), "1/0:b");
  expect_equal();
}

TEST_P(lost_tail, complete_replicas_do_not_wait_for_an_offline_one) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("2"));
  kill(n3);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n2, {n1, n2}); }));
  for (const auto id : {n1, n2}) kill(id);
  ASSERT_NO_FATAL_FAILURE(start_two());
  const auto started = cluster.now();
  EXPECT_EQ(write_to_leader("c"), "2");
  EXPECT_LT(cluster.now() - started, seconds(2));
}

TEST_P(lost_tail, the_election_does_not_wait_forever_for_a_replica_that_failed_while_it_restarted) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches(GetParam() % 2 == 0 ? "1" : "2"));
  kill(n3);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n2, {n1, n2}); }));
  const auto register_again = [](const metadata::image& image, random_source&) {
    auto registered = *image.find_broker(n3);
    registered.epoch = broker_epoch{image.position().index.value() + 1};
    registered.fenced = registered.unclean_end = true;
    registered.shutting_down = registered.unreachable = false;
    return std::vector<metadata::record>{registered};
  };
  submit(register_again);
  for (const auto id : {n1, n2}) kill(id);
  ASSERT_NO_FATAL_FAILURE(start_two());
  const auto has_leader = [this] { return leads(n1) || leads(n2); };
  EXPECT_FALSE(cluster.run_until(has_leader, seconds(2)));
  for (int crashes = 0; crashes < 6 && !cluster.run_until(has_leader, seconds(5)); ++crashes) submit(register_again);
  ASSERT_TRUE(has_leader());
  EXPECT_EQ(content_at(leads(n1) ? n1 : n2).size(), 2U);
}

TEST_P(lost_tail, a_comparison_of_logs_does_not_overtake_the_report_of_a_loss) {
  ASSERT_NO_FATAL_FAILURE(sync_two_batches());
  decide([](auto& s) {
    s.isr = broker_list{n1};
    ++s.leader_epoch;
  });
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  ASSERT_TRUE(cluster.disk(n1).open(path, log::open_mode::write_existing).value()->truncate(0));
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_up(n1); }));
  auto& slots = cluster.state(n1).pools().log_openings;
  auto all_slots = slots.force_lease(slots.limit());
  cluster.start(n2);
  cluster.run_for(seconds(15));
  all_slots.reset();
  expect_no_leader_among_two();
  cluster.start(n3);
  expect_no_loss();
}

TEST_P(lost_tail, the_last_isr_member_does_not_lead_without_eligible_leader_replicas_either) {
  ASSERT_NO_FATAL_FAILURE(write_two_batches("1"));
  submit([](const metadata::image&, random_source&) {
    return std::vector<metadata::record>{metadata::feature_level_set{"eligible.leader.replicas.version", 0}};
  });
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_two());
  expect_no_leader_among_two();
  cluster.start(n3);
  expect_no_loss();
}

TEST_P(lost_tail, a_repaired_replica_reports_no_loss_after_the_next_crash) {
  ASSERT_NO_FATAL_FAILURE(sync_two_batches());
  ASSERT_NO_FATAL_FAILURE(crash_all_and_truncate(n3, end_of_a));
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{2}); }));
  const auto reports = [this] {
    return std::ranges::count_if(cluster.said(n1), [](auto& line) { return line.starts_with("Replica lost records"); });
  };
  ASSERT_EQ(reports(), 1);
  for (const auto id : {n1, n2, n3}) kill(id);
  ASSERT_NO_FATAL_FAILURE(start_all());
  expect_no_loss();
  EXPECT_EQ(reports(), 1);
}

INSTANTIATE_TEST_SUITE_P(seeds, lost_tail, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
