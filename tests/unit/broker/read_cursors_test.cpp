// Consumers that keep up are served by cursors, with or without a fetch session.
#include "broker_fixture.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/fetch_window.hpp"

namespace jackdaw::testing {
namespace {

using protocol::fetch_response;
using values = std::vector<std::string>;

// Fetches without a session, as librdkafka does.
class read_cursors : public broker_test {
 protected:
  static constexpr std::int32_t partitions = 40;

  void SetUp() override {
    ASSERT_EQ(create_topic(b, "t", partitions), error_code::none);
    for (std::int32_t p = 0; p < partitions; ++p) produce(b, "t", p, {"first"});
    send();
    ASSERT_EQ(receive().size(), 40U);
  }
  // Each request starts with another partition.
  void send() {
    auto request = fetch_request("t", 0, 0, 10'000);
    request.max_bytes = max_bytes;
    auto& rows = request.topics[0].partitions;
    rows.resize(next.size(), rows[0]);
    ++first;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      rows[i].partition = partition_id{static_cast<std::int32_t>((first + i) % next.size())};
      rows[i].fetch_offset = next[(first + i) % next.size()];
    }
    pending = b.send(consumer, fetch_version, request);
  }
  values receive() {
    last = b.decode<fetch_response>(pending, fetch_version);
    const auto& rows = last.responses.at(0).partitions;
    EXPECT_EQ(rows.size(), next.size());
    bool has_error = false;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      has_error = has_error || rows[i].error_code != error_code::none;
      const std::size_t p = (first + i) % next.size();
      EXPECT_EQ(rows[i].partition_index.value(), p);
      if (rows[i].records && rows[i].records->size != 0) next[p] = rows[i].high_watermark;
      if (rows[i].error_code == error_code::none) EXPECT_GE(rows[i].high_watermark, next[p]);
    }
    return has_error ? values{} : values_of(last);
  }
  std::uint64_t reads() {
    std::uint64_t sum = 0;
    for (std::uint32_t s = 0; s < 3; ++s) sum += b.state(s).partitions.looked_at();
    return sum;
  }
  bool has_cursor(std::int32_t p) {
    const broker::partition_key key{topic_id_of(b, "t"), partition_id{p}};
    const auto owner = b.state(0).owner_of(key.topic_id, key.partition).value();
    return !b.state(owner).partitions.find_open(key)->readers().cursors.empty();
  }

  test_broker b{3};
  broker::connection_id consumer = b.connect(1);
  std::vector<offset> next = std::vector<offset>(partitions, offset{0});
  std::size_t first = 0;
  std::int32_t max_bytes = 1 << 20;
  std::shared_ptr<test_broker::answer> pending;
  fetch_response last;
};

TEST_F(read_cursors, a_record_costs_one_row_and_one_advance_however_many_partitions_are_idle) {
  send();
  const auto before = reads();
  for (std::int32_t p = 0; p < 10; ++p) {
    produce(b, "t", p, {"x"});
    EXPECT_EQ(receive(), values{"1:x"});
    send();
    EXPECT_FALSE(pending->arrived);
  }
  EXPECT_EQ(reads() - before, 20U);
}

TEST_F(read_cursors, a_paused_consumer_costs_one_read_and_misses_nothing) {
  send();
  produce(b, "t", 0, {"a"});
  EXPECT_EQ(receive(), values{"1:a"});
  const auto before = reads();
  for (const auto* value : {"b", "c", "d"}) produce(b, "t", 1, {value});
  EXPECT_EQ(reads() - before, 1U);
  EXPECT_FALSE(has_cursor(1));
  send();
  EXPECT_EQ(receive(), (values{"1:b", "2:c", "3:d"}));
}

TEST_F(read_cursors, a_seek_moves_the_cursor) {
  next[3] = offset{0};
  send();
  EXPECT_EQ(receive(), values{"0:first"});
  next[3] = offset{7};
  send();
  EXPECT_EQ(receive(), values{});
  EXPECT_EQ(last.responses[0].partitions.at(3 - first).error_code, error_code::offset_out_of_range);
}

TEST_F(read_cursors, a_deleted_topic_ends_the_wait_and_its_successor_is_read) {
  send();
  ASSERT_EQ(delete_topic(b, "t"), error_code::none);
  EXPECT_EQ(receive(), values{});
  EXPECT_EQ(last.responses[0].partitions[0].error_code, error_code::unknown_topic_or_partition);
  ASSERT_EQ(create_topic(b, "t", partitions), error_code::none);
  next.assign(partitions, offset{0});
  send();
  produce(b, "t", 5, {"new"});
  EXPECT_EQ(receive(), values{"0:new"});
}

TEST_F(read_cursors, a_row_larger_than_max_bytes_is_still_returned) {
  max_bytes = 10;
  send();
  produce(b, "t", 2, {"x"});
  EXPECT_EQ(receive(), values{"1:x"});
}

TEST_F(read_cursors, a_connection_does_not_keep_the_memory_of_a_large_request) {
  const auto used = [this] { return b.state(1).sessions.use().used_bytes; };
  auto request = fetch_request("t", 0, 0, 10'000);
  auto& rows = request.topics[0].partitions;
  rows.resize(5000, rows[0]);
  for (std::int32_t i = 0; auto& row : rows) row.partition = partition_id{i++};
  ASSERT_TRUE(b.send(consumer, fetch_version, request)->arrived);
  EXPECT_GT(used(), 5000U * 200);
  rows.resize(1);
  ASSERT_TRUE(b.send(consumer, fetch_version, request)->arrived);
  EXPECT_EQ(used(), 0U);
}

TEST_F(read_cursors, another_request_does_not_wait_for_a_window_of_fetches) {
  auto request = fetch_request("t", 0, 1, 10'000);
  request.replica_id = broker_id{2};
  request.session_epoch = 0;
  request.session_id = b.call<fetch_response>(fetch_version, request).session_id;
  request.topics.clear();
  request.unknown_tags.add({protocol::windowed_fetch_tag, {}});
  std::vector<std::shared_ptr<test_broker::answer>> window;
  for (request.session_epoch = 1; request.session_epoch <= 3; ++request.session_epoch)
    window.push_back(b.send(b.connection(), fetch_version, request));
  ASSERT_FALSE(window.back()->arrived);
  produce(b, "t", 0, {"x"});
  for (const auto& one : window) EXPECT_TRUE(one->arrived);
}

TEST_F(read_cursors, end_with_their_partition_or_their_connection) {
  next.pop_back();
  send();
  EXPECT_TRUE(has_cursor(0));
  EXPECT_FALSE(has_cursor(partitions - 1));
  b.disconnect(consumer);
  b.run();
  EXPECT_FALSE(has_cursor(0));
  EXPECT_EQ(b.state(1).sessions.use().used_bytes, 0U);
}

}  // namespace
}  // namespace jackdaw::testing
