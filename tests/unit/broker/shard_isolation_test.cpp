// Sleeping and stalled shards: they cost nothing, block nothing else, and never serve outdated metadata.
#include "entry/shard_state.hpp"
#include "group_fixture.hpp"
#include "metrics_text.hpp"
#include "node/metadata_feed.hpp"

namespace jackdaw::testing {
namespace {

TEST(partition_owner, spreads_partitions_and_topics_evenly_over_the_data_shards) {
  random_source random(1);
  for (const std::uint32_t shards : {1U, 2U, 3U, 4U, 5U, 64U}) {
    std::vector<int> partitions(shards), topics(shards);
    const auto topic = random_uuid(random);
    for (std::uint32_t i = 0; i < 1000 * broker::data_shard_count(shards); ++i) {
      ++partitions.at(broker::partition_owner(topic, partition_id{static_cast<std::int32_t>(i)}, shards).value());
      ++topics.at(broker::partition_owner(random_uuid(random), partition_id{0}, shards).value());
    }
    for (std::uint32_t i = 0; i < shards; ++i) {
      const int expected = i == 0 && shards >= 4 ? 0 : 1000;
      EXPECT_EQ(partitions[i], expected) << shards;
      EXPECT_NEAR(topics[i], expected, 0.15 * expected) << shards;
    }
  }
}

TEST(partition_owner, spreads_the_partitions_that_one_broker_leads) {
  random_source random(1);
  for (const std::uint32_t shards : {2U, 4U, 7U, 16U, 64U}) {
    for (const std::int32_t brokers : {2, 3, 4, 6, 30}) {
      const auto owners = broker::data_shard_count(shards);
      const auto topic = random_uuid(random);
      std::vector<int> led(shards);
      for (std::int32_t i = 0; i < 1000 * static_cast<std::int32_t>(owners); ++i)
        ++led.at(broker::partition_owner(topic, partition_id{i * brokers}, shards).value());
      for (auto i = shards - owners; i < shards; ++i) EXPECT_NEAR(led[i], 1000, 150) << shards << ' ' << brokers;
    }
  }
}

class shard_isolation : public group_test {
 protected:
  static constexpr std::uint32_t shard_total = 8;
  static constexpr std::int32_t one_per_shard = shard_total - 1;
  using shard_numbers = std::set<std::uint32_t>;

  shard_isolation() {
    b.idle_shards_sleep = true;
    b.use_connection(b.connect(0));
    b.run();
    b.woken_shards.clear();
  }

  std::uint32_t owner(std::string_view topic, std::int32_t partition = 0) {
    return b.state(0).owner_of(topic_id_of(b, topic), partition_id{partition}).value();
  }
  static std::uint32_t other_than(std::uint32_t shard) { return shard == 1 ? 2 : 1; }
  shard_numbers take_woken() { return std::exchange(b.woken_shards, {}); }
  void pass_seconds(int count) {
    for (int i = 0; i < count; ++i) b.advance(1000);
  }
  void change_retention(std::string_view topic, std::size_t times) {
    for (std::size_t i = 0; i < times; ++i)
      ASSERT_EQ(alter(b, topic_type, topic, "retention.ms", std::to_string(1'000'000 + i)), error_code::none);
  }

  test_broker b{shard_total};
};

TEST_F(shard_isolation, a_change_wakes_only_the_owners) {
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  const shard_numbers involved{0, owner("t")};
  EXPECT_EQ(take_woken(), involved);
  change_retention("t", 1);
  EXPECT_EQ(take_woken(), involved);
  ASSERT_EQ(commit(b, "g", {}, "t", 0, 3), error_code::none);
  EXPECT_EQ(take_woken(), shard_numbers{0});
  ASSERT_EQ(delete_topic(b, "t"), error_code::none);
  EXPECT_EQ(take_woken(), involved);
}

TEST_F(shard_isolation, a_sleeping_shard_serves_the_newest_metadata) {
  std::vector<broker::connection_id> connections;
  for (std::uint32_t i = 0; i < shard_total; ++i) connections.push_back(b.connect(i));
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  ASSERT_EQ(b.state(other_than(owner("t"))).image->find_topic("t"), nullptr);
  for (const auto connection : connections) {
    b.use_connection(connection);
    EXPECT_EQ(produce(b, "t", 0, {"v"}).error_code, error_code::none);
  }
  EXPECT_EQ(read_all(b, "t", 0).size(), shard_total);
}

TEST_F(shard_isolation, a_sleeping_shard_keeps_no_long_or_old_backlog) {
  pass_seconds(61);
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  const auto& sleeping = b.state(other_than(owner("t")));
  change_retention("t", broker::metadata_feed::wake_backlog + 5);
  EXPECT_NE(sleeping.image->find_topic("t"), nullptr);
  EXPECT_NE(sleeping.image, b.state(0).image);
  pass_seconds(30);
  EXPECT_EQ(sleeping.image, b.state(0).image);
}

TEST_F(shard_isolation, shards_without_logs_do_no_periodic_work) {
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  produce(b, "t", 0, {"v"});
  pass_seconds(60);
  b.woken_shards.clear();
  pass_seconds(1200);
  const auto woken = take_woken();
  EXPECT_EQ(woken, (shard_numbers{0, owner("t")}));
}

TEST_F(shard_isolation, a_stalled_shard_blocks_only_its_own_partitions) {
  b.stall(1);
  ASSERT_EQ(create_topic(b, "t", one_per_shard), error_code::none);
  for (std::int32_t p = 0; p < one_per_shard; ++p) {
    const auto response = send_produce(b, b.connect(0), "t", p, batch(b, {"v"}, {}));
    EXPECT_EQ(response->arrived, owner("t", p) != 1);
  }
  b.resume(1);
  for (std::int32_t p = 0; p < one_per_shard; ++p) EXPECT_EQ(read_all(b, "t", p), std::vector<std::string>{"0:v"});
}

TEST_F(shard_isolation, recreating_a_topic_waits_only_for_its_former_owners) {
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  produce(b, "t", 0, {"old"});
  const auto stalled = other_than(owner("t"));
  b.stall(stalled);
  ASSERT_EQ(delete_topic(b, "t"), error_code::none);
  ASSERT_EQ(create_topic(b, "t", 2), error_code::none);
  EXPECT_EQ(produce(b, "t", owner("t") == stalled ? 1 : 0, {"new"}).base_offset, offset{0});
  b.resume(stalled);
}

TEST_F(shard_isolation, recreating_an_unallocated_topic_waits_for_no_shard) {
  b.stop();
  b.set("jackdaw.lazy.partitions.threshold=0");
  b.start();
  b.use_connection(b.connect(0));
  ASSERT_EQ(create_topic(b, "t", one_per_shard), error_code::none);
  b.stall(1);
  ASSERT_EQ(delete_topic(b, "t"), error_code::none);
  ASSERT_EQ(create_topic(b, "t", 2), error_code::none);
  EXPECT_EQ(produce(b, "t", owner("t") == 1 ? 1 : 0, {"new"}).base_offset, offset{0});
  b.resume(1);
}

TEST_F(shard_isolation, a_long_batch_is_reported_only_without_progress) {
  const auto is_reported = [] {
    const auto logged = test_broker::take_log();
    return std::ranges::any_of(logged, [](const auto& text) { return text.starts_with("Shard is not responding"); });
  };
  test_broker::take_log();
  b.stall(1);
  for (int i = 0; i < 20; ++i) {
    b.running_node().at(shard_id{1}).begin_event();
    pass_seconds(1);
  }
  EXPECT_FALSE(is_reported());
  pass_seconds(5);
  EXPECT_TRUE(is_reported());
  b.resume(1);
}

TEST_F(shard_isolation, a_long_stall_queues_a_bounded_amount) {
  ASSERT_EQ(create_topic(b, "t", one_per_shard), error_code::none);
  for (std::int32_t p = 0; p < one_per_shard; ++p) produce(b, "t", p, {"old"});
  b.stall(1);
  pass_seconds(600);
  for (int i = 0; i < 2; ++i) {
    ASSERT_EQ(delete_topic(b, "t"), error_code::none);
    ASSERT_EQ(create_topic(b, "t", one_per_shard), error_code::none);
  }
  change_retention("t", 1);
  const std::weak_ptr<const metadata::image> intermediate = b.state(0).image;
  change_retention("t", broker::metadata_feed::coalesce_backlog + 1);
  EXPECT_TRUE(intermediate.expired());
  EXPECT_LE(b.queued_messages(1), 8U);
  b.resume(1);
  for (std::int32_t p = 0; p < one_per_shard; ++p) {
    produce(b, "t", p, {"new"});
    EXPECT_EQ(read_all(b, "t", p), std::vector<std::string>{"0:new"});
  }
}

TEST_F(shard_isolation, a_scrape_reports_a_stall_and_omits_partial_counters) {
  const metric_lines stalled{"jackdaw_stalled_shards"}, counter{"jackdaw_memory_refusals_total"};
  b.stall(1);
  bool has_responded = false;
  b.running_node().gather_metrics({}, [&](const auto&) { has_responded = true; });
  b.run();
  pass_seconds(1);
  EXPECT_TRUE(has_responded) << "the scrape began before the stall was detected";
  EXPECT_EQ(told_metrics(b, stalled), metric_lines{"jackdaw_stalled_shards 1"});
  EXPECT_TRUE(told_metrics(b, counter).empty());
  b.resume(1);
  EXPECT_EQ(told_metrics(b, stalled), metric_lines{"jackdaw_stalled_shards 0"});
  EXPECT_FALSE(told_metrics(b, counter).empty());
}

TEST(metadata_feed, a_position_change_is_queued_only_for_shard_0) {
  broker::metadata_feed feed(2);
  metadata::image_builder builder(metadata::image::empty());
  const auto change = std::make_shared<const metadata::delta>(builder.finish({raft_index{7}, raft_term{1}}));
  feed.advance(change);
  EXPECT_EQ(feed.read(shard_id{0}, change->before).updates.size(), 1U);
  EXPECT_TRUE(feed.wake_lagging().empty());
  EXPECT_TRUE(feed.has_unread(shard_id{1}));
  EXPECT_EQ(feed.read(shard_id{1}, change->before).image, change->after);
}

TEST(metadata_feed, wakes_a_waiting_shard_once_per_read) {
  broker::metadata_feed feed(3);
  const std::vector waiting{shard_id{2}};
  feed.set_waiting(waiting[0], true);
  EXPECT_EQ(feed.append({}, {}, {}), waiting);
  EXPECT_TRUE(feed.append({}, {}, {}).empty());
  EXPECT_EQ(feed.read(waiting[0], metadata::image::empty()).updates.size(), 2U);
  EXPECT_EQ(feed.append({}, {}, {}), waiting);
}

}  // namespace
}  // namespace jackdaw::testing
