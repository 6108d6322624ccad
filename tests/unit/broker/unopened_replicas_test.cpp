// Replicas whose logs a restarted broker has not opened yet, or cannot open.
#include "context/node_pools.hpp"
#include "damaged_replicas.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::seconds;

class unopened_replicas : public damaged_replicas {
 protected:
  // Only the first partition keeps its replica on the third node.
  void reassign(const std::vector<std::int32_t>& partitions) {
    submit([=, this](const metadata::image& image, random_source&) {
      std::vector<metadata::record> out;
      for (const auto p : partitions) {
        auto state = *image.find_partition(topic, partition_id{p});
        if (p != partitions.front()) state.replicas = state.isr = broker_list{n1, n2};
        ++state.partition_epoch;
        ++state.leader_epoch;
        out.emplace_back(metadata::partition_changed{topic, partition_id{p}, state});
      }
      return out;
    });
  }
};

TEST_P(unopened_replicas, a_log_is_deleted_if_its_replica_is_removed_just_as_it_is_opened) {
  ASSERT_NO_FATAL_FAILURE(begin(8));
  std::vector<std::int32_t> on_shard;
  for (std::int32_t p = 0; p < 8; ++p) {
    write_to_leader("a", p);
    if (shard_of(p) == 1) on_shard.push_back(p);
  }
  kill(n3);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_up(n3); }));
  auto& slots = cluster.state(n3).pools().log_openings;
  auto all_slots = slots.force_lease(slots.limit());
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n3); }));
  cluster.run_for(seconds(1));
  cluster.state(n3, 1).partitions.with_held({topic, partition_id{on_shard.back()}}, [](const broker::open_outcome&) {});
  // The shard gets the reassignment while it has both free slots and queued logs.
  cluster.stalled_shards.insert({n3, 1});
  reassign(on_shard);
  // No longer than that, because a request would make the stalled shard apply the change.
  ASSERT_TRUE(cluster.run_until([&] {
    return cluster.state(n3).image->find_partition(topic, partition_id{on_shard.back()})->replicas.size() == 2;
  }));
  all_slots.reset();
  cluster.stalled_shards.clear();
  ASSERT_TRUE(cluster.run_until([&] { return end_at(n3, on_shard.front()) == offset{1}; }));
  cluster.run_for(seconds(1));
  for (const auto p : on_shard)
    EXPECT_EQ(cluster.disk(n3).exists("/data/t-" + std::to_string(p)), p == on_shard.front()) << p;
}

TEST_P(unopened_replicas, a_log_that_cannot_be_opened_is_retried_with_a_backoff) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  kill(n3);
  int failures = 0;
  cluster.disk(n3).set_fault_hook([&failures](disk_operation operation, const std::string& path) {
    const bool fails = operation == disk_operation::list && path == "/data/t-0" && ++failures < 1000;
    return fails ? std::optional(errc::io) : std::nullopt;
  });
  cluster.start(n3);
  cluster.run_for(seconds(10));
  cluster.disk(n3).set_fault_hook({});
  EXPECT_GT(failures, 1);
  EXPECT_LT(failures, 50);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{1}); }, seconds(130)));
}

INSTANTIATE_TEST_SUITE_P(seeds, unopened_replicas, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
