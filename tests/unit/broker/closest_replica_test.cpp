// Clients read from the replica of their own rack (KIP-392).
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using protocol::fetch_response;
using std::chrono::milliseconds;

class closest_replica : public replication_test {
 protected:
  using fetched = std::shared_ptr<cluster_answer<fetch_response>>;

  closest_replica()
      : replication_test({"replica.lag.time.max.ms=3000", "broker.rack=rack{id}",
                          "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector"}) {}

  void begin() {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
    write(n1, "a");
    ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{1}); }));
  }
  protocol::fetch_request asked_from(std::int64_t from, const std::string& rack, std::int32_t wait_ms) const {
    protocol::fetch_request asked;
    asked.max_wait_ms = wait_ms;
    asked.min_bytes = 1;
    asked.max_bytes = 1 << 20;
    asked.session_epoch = -1;
    asked.rack_id = rack;
    auto& t = asked.topics.emplace_back();
    t.topic = "t";
    t.topic_id = topic;
    auto& p = t.partitions.emplace_back();
    p.partition_max_bytes = 1 << 20;
    p.fetch_offset = offset{from};
    return asked;
  }
  fetched ask(broker_id who, std::int64_t from, const std::string& rack, std::int32_t wait_ms = 0,
              std::int16_t version = 13) {
    return client.send<fetch_response>(who, shard_of(0), version, asked_from(from, rack, wait_ms));
  }
  auto fetch(broker_id who, std::int64_t from, const std::string& rack, std::int16_t version = 13) {
    const auto answer = ask(who, from, rack, 0, version);
    EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; }));
    return row_of(answer);
  }
  static fetch_response::partition_data row_of(const fetched& answer) {
    if (!answer->arrived || answer->body.responses.empty()) return {};
    return answer->body.responses[0].partitions.at(0);
  }
  static bool has_records(const fetch_response::partition_data& row) {
    return row.records && !row.records->bytes().empty();
  }
};

TEST_P(closest_replica, the_leader_names_the_replica_of_the_client_s_rack) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto sent_away = fetch(n1, 0, "rack3");
  EXPECT_EQ(sent_away.error_code, error_code::none);
  EXPECT_EQ(sent_away.preferred_read_replica, 3);
  EXPECT_FALSE(has_records(sent_away));
  EXPECT_EQ(sent_away.high_watermark, offset{1});
  for (const auto* rack : {"rack1", "", "elsewhere"}) {
    const auto served = fetch(n1, 0, rack);
    EXPECT_EQ(served.preferred_read_replica, -1) << rack;
    EXPECT_TRUE(has_records(served)) << rack;
  }
  EXPECT_TRUE(has_records(fetch(n1, 0, "rack3", 10))) << "a client that knows nothing of racks";
}

TEST_P(closest_replica, a_replica_that_is_not_in_sync_is_not_named) {
  ASSERT_NO_FATAL_FAILURE(begin());
  kill(n3);
  ASSERT_TRUE(cluster.run_until([this] {
    static_cast<void>(send(n1, "x", 1));
    cluster.run_for(milliseconds(100));
    return has_isr(n1, {n1, n2});
  }));
  EXPECT_EQ(fetch(n1, 0, "rack3").preferred_read_replica, -1);
}

TEST_P(closest_replica, a_follower_gives_what_is_committed_and_tells_of_more_as_soon_as_it_is) {
  ASSERT_NO_FATAL_FAILURE(begin());
  EXPECT_TRUE(has_records(fetch(n3, 0, "rack3")));
  EXPECT_EQ(fetch(n3, 0, "", 10).error_code, error_code::not_leader_or_follower);
  const auto waits = ask(n3, 1, "rack3", 30'000);
  cluster.run_for(milliseconds(700));
  EXPECT_FALSE(waits->arrived);
  const auto began = cluster.now();
  write(n1, "b");
  ASSERT_TRUE(cluster.run_until([&] { return waits->arrived; }));
  EXPECT_LT(cluster.now() - began, milliseconds(250)) << "not with the follower's next poll";
  EXPECT_TRUE(has_records(row_of(waits)));
  EXPECT_EQ(row_of(waits).high_watermark, offset{2});
}

TEST_P(closest_replica, an_out_of_sync_follower_redirects_a_consumer_that_is_ahead_of_it) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto leader = *controller() == n1 ? n2 : n1;
  const auto lagging = *controller() == n3 ? n2 : n3;
  elect(leader);
  ASSERT_TRUE(cluster.run_until([&] { return leads(leader); }));
  cluster.cut_between(leader, lagging);
  ASSERT_EQ(write(leader, "b", 1).error_code, error_code::none);
  ASSERT_TRUE(cluster.run_until([&] { return state_at(lagging)->isr.size() == 2; }, std::chrono::seconds(60)));
  const auto response = fetch(lagging, 2, "rack3");
  EXPECT_EQ(response.error_code, error_code::none);
  EXPECT_EQ(response.preferred_read_replica, leader.value());
}

TEST_P(closest_replica, offsets_that_a_follower_does_not_have_are_out_of_range) {
  ASSERT_NO_FATAL_FAILURE(begin());
  EXPECT_EQ(fetch(n3, 1, "rack3").error_code, error_code::none);
  EXPECT_EQ(fetch(n3, 2, "rack3").error_code, error_code::offset_out_of_range);
}

TEST_P(closest_replica, who_waits_at_a_follower_learns_that_it_is_none_any_more) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto waits = ask(n3, 1, "rack3", 30'000);
  cluster.run_for(milliseconds(100));
  decide([](auto& s) {
    s.replicas = s.isr = broker_list{n1, n2};
    ++s.leader_epoch;
  });
  ASSERT_TRUE(cluster.run_until([&] { return waits->arrived; }, std::chrono::seconds(5)));
  EXPECT_EQ(row_of(waits).error_code, error_code::not_leader_or_follower);
}

INSTANTIATE_TEST_SUITE_P(seeds, closest_replica, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
