// What three nodes tell Prometheus: each partition by one of them, so that sums are right.
#include "metrics/node_metrics.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using metrics::metric;

class cluster_metrics : public replication_test {
 protected:
  metrics::samples gather(broker_id id) {
    broker::finish_metrics finish;
    metrics::consumer_rates paces;
    cluster.running_node(id).gather_metrics({}, [&finish](auto left) { finish = std::move(left); });
    EXPECT_TRUE(cluster.run_until([&] { return bool(finish); }));
    return finish ? finish(paces) : metrics::samples{};
  }
  // Added up over series and nodes.
  double sum(metric m) {
    double all = 0;
    for (const auto id : cluster.ids()) {
      if (!cluster.is_up(id)) continue;
      const auto told = gather(id);
      for (const auto& one : told.of(m)) all += one.value;
    }
    return all;
  }
};

TEST_P(cluster_metrics, tell_each_partition_once_and_who_left_the_isr) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(make_topic(4));
  ASSERT_TRUE(
      cluster.run_until([this] { return leads(n1) && leads(n1, 3) && at(n2) != nullptr && at(n3) != nullptr; }));
  elect(n2, 1);
  write(n1, "a");
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2, 1) && all_have(offset{1}); }));
  EXPECT_EQ(sum(metric::active_controllers), 1);
  EXPECT_EQ(sum(metric::brokers), 3);
  EXPECT_EQ(sum(metric::topic_partitions), 4);
  EXPECT_EQ(sum(metric::led_partitions), 4);
  EXPECT_EQ(sum(metric::held_replicas), 12);
  EXPECT_EQ(sum(metric::replicas), 12);
  EXPECT_EQ(sum(metric::high_watermark), 1);
  EXPECT_EQ(sum(metric::log_end_offset), 3) << "each replica tells its own";
  EXPECT_EQ(sum(metric::isr_shrinks), 0);
  EXPECT_EQ(sum(metric::failovers), 0);
  const auto last_words = gather(n3);
  const double led_by_it = last_words.of(metric::led_partitions).at(0).value;
  const bool did_decide = last_words.of(metric::active_controllers).at(0).value != 0;
  kill(n3, crash_kind::process, false);
  const auto waits = send(n1, "b");
  ASSERT_TRUE(cluster.run_until([&] { return waits->arrived && has_isr(n1, {n1, n2}); }));
  for (int i = 0; i < 100 && sum(metric::led_partitions) < 4; ++i) cluster.run_for(std::chrono::milliseconds(10));
  EXPECT_EQ(sum(metric::led_partitions), 4) << "others lead what it led";
  if (!did_decide) {
    EXPECT_EQ(sum(metric::failovers), led_by_it);
    EXPECT_GE(sum(metric::leader_changes), led_by_it);
  }
  EXPECT_GE(sum(metric::under_replicated_partitions), 1);
  EXPECT_EQ(sum(metric::under_min_isr_partitions), 0);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([&] { return has_isr(n1, {n1, n2, n3}) && all_have(offset{2}); }));
  EXPECT_GE(sum(metric::isr_expands), 1);
}

INSTANTIATE_TEST_SUITE_P(seeds, cluster_metrics, ::testing::Range<std::uint64_t>(1, 6));

}  // namespace
}  // namespace jackdaw::testing
