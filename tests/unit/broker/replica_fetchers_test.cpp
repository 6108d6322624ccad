// Replication through fetchers that several owner shards share.
#include "partitions/replication/replica_fetchers.hpp"

#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

TEST(fetcher_placement, bounds_the_hosts_per_leader_and_uses_every_data_shard) {
  for (std::uint32_t shards = 1; shards <= 64; ++shards) {
    const broker::fetcher_placement placement{shards};
    const auto owners = broker::data_shard_count(shards);
    std::set<shard_id> all;
    for (std::int32_t leader = 1; leader <= 30; ++leader) {
      std::set<shard_id> hosts;
      std::set<shard_id> quiet_hosts;
      for (auto owner = shards - owners; owner < shards; ++owner) {
        hosts.insert(placement.host_of(broker_id{leader}, shard_id{owner}, true));
        quiet_hosts.insert(placement.host_of(broker_id{leader}, shard_id{owner}, false));
      }
      EXPECT_EQ(quiet_hosts.size(), owners > 4 ? 1 : owners);
      EXPECT_EQ(hosts.size(), std::min(owners, 4U));
      all.merge(hosts);
    }
    EXPECT_EQ(all.size(), owners);
    EXPECT_EQ(*all.rbegin(), shard_id{shards - 1});
  }
}

class shared_fetchers : public replication_test {
 protected:
  static constexpr std::uint32_t shards = 13;
  static constexpr std::int32_t partitions = 96;
  static constexpr std::size_t response_bytes = 30'000;

  shared_fetchers()
      : replication_test(
            {"jackdaw.shards=13", "replica.fetch.max.bytes=10000", "replica.fetch.response.max.bytes=30000"}) {}

  void begin(const settings& of_topic = {}) {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(partitions, of_topic));
    cluster.run_for(std::chrono::seconds(3));
  }
  void configure(const std::string& key, const std::string& value) {
    submit([=](const metadata::image&, random_source&) {
      return std::vector<metadata::record>{
          metadata::config_changed{metadata::config_resource::broker, "2", key, value}};
    });
  }
  void write_all(duration then_wait = std::chrono::seconds(2)) {
    for (std::int32_t p = 0; p < partitions; ++p)
      send(n1, std::to_string(random.next()) + std::string(9000, 'x'), 1, {}, p);
    cluster.run_for(then_wait);
  }
  std::int32_t replicated_to(offset end) {
    std::int32_t count = 0;
    for (std::int32_t p = 0; p < partitions; ++p)
      count += end_at(n2, p) == end && content_at(n2, p) == content_at(n1, p) ? 1 : 0;
    return count;
  }
  std::set<std::uint32_t> hosts() {
    std::set<std::uint32_t> found;
    for (std::uint32_t s = 0; s < shards; ++s) {
      if (cluster.state(n2, s).partitions.least_fetches_per_second(cluster.now())) found.insert(s);
    }
    return found;
  }
  std::size_t response_memory() { return cluster.state(n2).pools().replica_responses.used(); }
};

TEST_P(shared_fetchers, follow_num_replica_fetchers_while_records_arrive) {
  ASSERT_NO_FATAL_FAILURE(begin());
  EXPECT_EQ(hosts().size(), 1U);
  write_all();
  EXPECT_EQ(hosts().size(), 4U) << "under a backlog";
  offset end{1};
  for (const auto count : {1U, 7U, 100U, 2U}) {
    write_all(duration::zero());
    configure("num.replica.fetchers", std::to_string(count));
    cluster.run_for(std::chrono::seconds(3));
    end = end + 1;
    EXPECT_EQ(hosts().size(), std::min(count, shards - 1));
    EXPECT_EQ(replicated_to(end), partitions);
    for (std::int32_t p = 0; p < partitions; ++p) EXPECT_TRUE(all_have(end, p)) << p;
    EXPECT_EQ(response_memory(), 0U);
  }
}

TEST_P(shared_fetchers, a_stalled_owner_delays_only_its_partitions_and_holds_bounded_memory) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_FALSE(hosts().contains(1));
  cluster.stalled_shards = {{n2, 1}};
  write_all();
  write_all();
  EXPECT_EQ(replicated_to(offset{2}), partitions - partitions / 12);
  EXPECT_LE(response_memory(), 3 * response_bytes);
  cluster.stalled_shards.clear();
  cluster.run_for(std::chrono::seconds(2));
  EXPECT_EQ(replicated_to(offset{2}), partitions);
  EXPECT_EQ(response_memory(), 0U);
}

TEST_P(shared_fetchers, move_away_from_a_stalled_host_and_back) {
  ASSERT_NO_FATAL_FAILURE(begin());
  configure("num.replica.fetchers", "4");
  cluster.run_for(std::chrono::seconds(3));
  const auto usual = hosts();
  cluster.stalled_shards = {{n2, *usual.begin()}};
  cluster.state(n2).monitor().begin_event(shard_id{*usual.begin()}, cluster.now());
  write_all(std::chrono::seconds(6));
  EXPECT_EQ(replicated_to(offset{1}), partitions - partitions / 12);
  cluster.stalled_shards.clear();
  write_all(std::chrono::seconds(6));
  for (std::int32_t p = 0; p < partitions; ++p) EXPECT_TRUE(all_have(offset{2}, p)) << p;
  EXPECT_EQ(hosts(), usual);
}

TEST_P(shared_fetchers, the_leader_caches_its_newest_batch_until_it_is_replicated) {
  ASSERT_NO_FATAL_FAILURE(begin());
  EXPECT_EQ(write(n1, "a").error_code, error_code::none);
  const auto source = [this](offset from) { return log_at(n1).read(from, 1000, offset{2}, true)->slice.file; };
  cluster.pause(n3);
  EXPECT_EQ(write(n1, "b", 1).error_code, error_code::none);
  EXPECT_NE(source(offset{1}), source(offset{0}));
  cluster.go_on(n3);
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{2}); }));
  EXPECT_EQ(source(offset{1}), source(offset{0}));
  EXPECT_EQ(content_at(n3), content_at(n1));
}

TEST_P(shared_fetchers, a_delayed_fetch_does_not_keep_an_idle_follower_out_of_sync) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write_all();
  protocol::fetch_request stale;
  stale.replica_id = n2;
  stale.topics.emplace_back().topic = "t";
  stale.topics.back().partitions.emplace_back().fetch_offset = offset{0};
  const auto response = client.send<protocol::fetch_response>(n1, 1, 12, stale);
  cluster.run_for(std::chrono::seconds(2));
  ASSERT_TRUE(response->arrived);
  EXPECT_EQ(response->body.responses.at(0).partitions.at(0).error_code, error_code::none);
  EXPECT_EQ(at(n1)->as_leading()->core.follower_end(n2), offset{1});
  EXPECT_TRUE(has_isr(n1, {n1, n2, n3}));
}

TEST_P(shared_fetchers, a_new_session_does_not_wait_for_a_stalled_shard_of_the_leader) {
  ASSERT_NO_FATAL_FAILURE(begin());
  cluster.stalled_shards = {{n1, 1}};
  cluster.state(n1).monitor().begin_event(shard_id{1}, cluster.now());
  offset end{0};
  // The first sessions begin before the stall is detected, and the second ones after.
  for (int round = 0; round < 2; ++round) {
    for (const auto host : hosts()) cluster.state(n2, host).env.renew_connection(n1, broker::peer_lane::replication);
    for (std::int32_t p = 0; p < partitions; ++p) {
      if (shard_of(p) != 1) send(n1, "a", 1, {}, p);
    }
    cluster.run_for(std::chrono::seconds(3));
    end = end + 1;
    EXPECT_EQ(replicated_to(end), partitions - partitions / 12);
  }
}

TEST_P(shared_fetchers, the_follower_quota_alone_limits_many_partitions) {
  ASSERT_NO_FATAL_FAILURE(begin({{"follower.replication.throttled.replicas", "*"}}));
  configure("follower.replication.throttled.rate", "20000");
  kill(n2);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n3}); }));
  write_all();
  cluster.start(n2);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n2); }));
  cluster.run_for(std::chrono::seconds(10));
  EXPECT_GE(replicated_to(offset{1}), 15);
  EXPECT_LE(replicated_to(offset{1}), 30);
  configure("follower.replication.throttled.rate", "20000000");
  cluster.run_for(std::chrono::seconds(3));
  EXPECT_EQ(replicated_to(offset{1}), partitions);
}

INSTANTIATE_TEST_SUITE_P(seeds, shared_fetchers, ::testing::Range(std::uint64_t{1}, 2 + replication_seeds() / 4));

}  // namespace
}  // namespace jackdaw::testing
