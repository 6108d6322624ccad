// Partitions without a log, on one broker.
#include <gmock/gmock.h>

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/describe_producers.hpp"
#include "jackdaw/protocol/messages/get_replica_log_info.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/offset_for_leader_epoch.hpp"
#include "jackdaw/protocol/partition_rows.hpp"
#include "log_moves_fixture.hpp"
#include "metrics_text.hpp"
#include "share_fixture.hpp"

namespace jackdaw::testing {
namespace {

using protocol::fetch_response;
using ::testing::ElementsAre;

class unallocated_partitions : public log_moves {
 protected:
  void SetUp() override {
    ASSERT_EQ(create_topic(lazy, "t", 2), error_code::none);
    ASSERT_EQ(create_topic(eager, "t", 2), error_code::none);
  }
  std::size_t directory_count() { return names(lazy, "/a", "t-").size() + names(lazy, "/b", "t-").size(); }
  bool has_waiting_requests() {
    return lazy.state(0).partitions.awaits_metadata() || lazy.state(1).partitions.awaits_metadata();
  }
  template <class Request>
  void expect_same_response(std::int16_t version, const Request& request) {
    const auto actual = lazy.send(lazy.connection(), version, request);
    const auto expected = eager.send(eager.connection(), version, request);
    ASSERT_TRUE(actual->arrived && expected->arrived);
    EXPECT_EQ(actual->frame, expected->frame);
    EXPECT_EQ(directory_count(), 0U);
  }

  static constexpr partition_id first{0};
  test_broker lazy{2, settings({"jackdaw.lazy.partitions.threshold=0"})};
  test_broker eager{2, settings({"jackdaw.lazy.partitions.threshold=-1"})};
};

TEST_F(unallocated_partitions, responses_equal_those_of_an_empty_log) {
  for (std::int32_t n = -6; n <= 1; ++n) {
    SCOPED_TRACE(n);
    auto fetch = fetch_request("t", 0, n);
    expect_same_response(fetch_version, fetch);
    fetch = fetch_request("t", 0, 0);
    fetch.topics[0].partitions[0].current_leader_epoch = leader_epoch{n};
    expect_same_response(fetch_version, fetch);
    protocol::list_offsets_request offsets;
    offsets.replica_id = broker_id{-1};
    protocol::add_partition(offsets, "t", first).timestamp = n;
    expect_same_response(11, offsets);
    protocol::offset_for_leader_epoch_request epochs;
    protocol::add_partition(epochs, "t", first).leader_epoch = leader_epoch{n};
    expect_same_response(4, epochs);
    protocol::delete_records_request deletion;
    protocol::add_partition(deletion, "t", first).offset = offset{n};
    expect_same_response(2, deletion);
  }
  protocol::describe_producers_request producers;
  protocol::add_partition(producers, "t", first);
  expect_same_response(0, producers);
  protocol::get_replica_log_info_request info;
  protocol::add_partition(info, topic_id_of(lazy, "t"), first);
  const auto response = lazy.call<protocol::get_replica_log_info_response>(0, info);
  EXPECT_EQ(response.topic_partition_log_info_list.at(0).partition_log_info.at(0).log_end_offset, offset{0});
}

TEST_F(unallocated_partitions, pipelined_first_writes_keep_their_order) {
  lazy.hold();
  send_produce(lazy, lazy.connection(), "t", 0, batch(lazy, {"a"}, {}), 0);
  send_produce(lazy, lazy.connection(), "t", 0, batch(lazy, {"b"}, {}), 1);
  send_produce(lazy, lazy.connection(), "t", 0, batch(lazy, {"c"}, {}), -1);
  lazy.release();
  lazy.stop();
  lazy.start();
  EXPECT_THAT(read_all(lazy, "t", 0), ElementsAre("0:a", "1:b", "2:c"));
  EXPECT_EQ(directory_count(), 1U);
}

TEST_F(unallocated_partitions, waiting_fetches_and_sessions_receive_the_first_record) {
  auto request = fetch_request("t", 0, 0, 500);
  const auto plain = lazy.send(lazy.connect(0), fetch_version, request);
  request.session_epoch = 0;
  request.max_wait_ms = 0;
  request.session_id = lazy.call<fetch_response>(fetch_version, request).session_id;
  request.session_epoch = 1;
  request.max_wait_ms = 500;
  request.topics.clear();
  const auto incremental = lazy.send(lazy.connection(), fetch_version, request);
  EXPECT_FALSE(plain->arrived || incremental->arrived);
  send_produce(lazy, lazy.connect(1), "t", 0, batch(lazy, {"a"}, {}));
  EXPECT_THAT(values_of(lazy.decode<fetch_response>(plain, fetch_version)), ElementsAre("0:a"));
  EXPECT_THAT(values_of(lazy.decode<fetch_response>(incremental, fetch_version)), ElementsAre("0:a"));
  EXPECT_FALSE(has_waiting_requests());
}

TEST_F(unallocated_partitions, an_expired_fetch_leaves_no_state_beyond_its_connection) {
  const auto connection = lazy.connect(0);
  const auto fetch = lazy.send(connection, fetch_version, fetch_request("t", 0, 0, 500));
  EXPECT_TRUE(has_waiting_requests());
  lazy.advance(500);
  EXPECT_TRUE(fetch->arrived);
  lazy.disconnect(connection);
  lazy.run();
  EXPECT_FALSE(has_waiting_requests());
}

TEST_F(unallocated_partitions, deletion_completes_fetches_and_a_recreated_topic_is_empty) {
  produce(lazy, "t", 0, {"old"});
  const auto fetch = lazy.send(lazy.connect(0), fetch_version, fetch_request("t", 1, 0, 500));
  ASSERT_EQ(delete_topic(lazy, "t"), error_code::none);
  EXPECT_TRUE(fetch->arrived);
  ASSERT_EQ(create_topic(lazy, "t"), error_code::none);
  EXPECT_THAT(read_all(lazy, "t", 0), ElementsAre());
  produce(lazy, "t", 0, {"new"});
  EXPECT_THAT(read_all(lazy, "t", 0), ElementsAre("0:new"));
}

TEST_F(unallocated_partitions, a_directory_move_selects_the_directory_of_the_first_write) {
  EXPECT_NE(where(lazy, "t").now.directory, "");
  ASSERT_EQ(move(lazy, "/b", "t"), error_code::none);
  EXPECT_EQ(where(lazy, "t").now.directory, "/b");
  EXPECT_EQ(directory_count(), 0U);
  produce(lazy, "t", 0, {"a"});
  EXPECT_THAT(names(lazy, "/b", "t-"), ElementsAre("t-0"));
}

TEST_F(unallocated_partitions, are_counted_but_have_no_series) {
  const metric_lines counts{"kafka_server_replicamanager_leadercount", "kafka_server_replicamanager_partitioncount"};
  EXPECT_EQ(told_metrics(lazy, counts), told_metrics(eager, counts));
  produce(lazy, "t", 1, {"a"});
  EXPECT_EQ(told_metrics(lazy, {"kafka_topic_partition_leader"}).size(), 1U);
}

class unallocated_shares : public share_test {};

TEST_F(unallocated_shares, a_waiting_share_fetch_acquires_the_first_records) {
  test_broker b(2, {"jackdaw.lazy.partitions.threshold=0"});
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  join(b);
  const auto waiting = b.send(b.connect(0), share_version, fetch_of(b, "m", 0, {}, 500));
  EXPECT_FALSE(waiting->arrived);
  EXPECT_TRUE(b.state(0).image->find_topic("t")->partition(partition_id{0}).is_unallocated);
  write(b, 2);
  EXPECT_EQ(told(b.decode<protocol::share_fetch_response>(waiting, share_version)), "0-1:1");
}

}  // namespace
}  // namespace jackdaw::testing
