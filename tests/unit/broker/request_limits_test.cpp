// The limits of Fetch, ShareFetch and Produce apply to the request, whatever the number of shards.
#include "entry/metadata_submit.hpp"
#include "entry/shard_state.hpp"
#include "share_fixture.hpp"

namespace jackdaw::testing {
namespace {

class request_limits : public share_test {
 protected:
  static constexpr std::uint32_t shards = 16;
  static constexpr std::int32_t partitions = 16;
  static constexpr broker_id follower{2};
  using indexes = std::vector<std::int32_t>;

  void SetUp() override { ASSERT_EQ(create_topic(node, "t", partitions), error_code::none); }

  void write_to(std::int32_t partition, std::size_t bytes) {
    send_produce(node, node.connection(), "t", partition, batch(node, {std::string(bytes, 'x')}, {}), 1);
  }
  void fill(int batches, std::size_t bytes) {
    for (int i = 0; i < batches * partitions; ++i) write_to(i % partitions, bytes);
  }
  static protocol::fetch_request fetch_all(std::int32_t max_bytes, std::int32_t partition_max_bytes) {
    auto request = fetch_request("t", 0, 0);
    request.max_bytes = max_bytes;
    auto& entries = request.topics[0].partitions;
    entries[0].partition_max_bytes = partition_max_bytes;
    for (std::int32_t p = 1; p < partitions; ++p) entries.emplace_back(entries[0]).partition = partition_id{p};
    return request;
  }
  template <class Response>
  static indexes with_records(const Response& response) {
    indexes found;
    for (const auto& topic : response.responses) {
      for (const auto& p : topic.partitions) {
        const std::optional<protocol::records_view> records = p.records;
        if (records && records->size != 0) found.push_back(p.partition_index.value());
      }
    }
    return found;
  }
  protocol::fetch_response call(const protocol::fetch_request& request) {
    return node.call<protocol::fetch_response>(fetch_version, request);
  }
  indexes fetched(const std::shared_ptr<test_broker::answer>& response) {
    return with_records(node.decode<protocol::fetch_response>(response, fetch_version));
  }
  std::uint64_t partition_reads() {
    std::uint64_t sum = 0;
    for (std::uint32_t i = 0; i < shards; ++i) sum += node.state(i).partitions.looked_at();
    return sum;
  }
  protocol::share_fetch_request share_fetch_all(std::int32_t min_bytes) {
    auto request = fetch_of(node, "m", 0, {}, 500);
    request.min_bytes = min_bytes;
    for (std::int32_t p = 1; p < partitions; ++p)
      request.topics[0].partitions.emplace_back().partition_index = partition_id{p};
    return request;
  }
  void add_follower() {
    const auto decide = [](const metadata::image& image, random_source&) {
      metadata::broker_registered registered;
      registered.id = follower;
      registered.epoch = broker_epoch{1000};
      std::vector<metadata::record> records{registered};
      const auto* topic = image.find_topic("t");
      for (std::int32_t p = 0; p < partitions; ++p) {
        auto state = topic->partition(partition_id{p});
        state.replicas = state.isr = metadata::broker_list{broker_id{1}, follower};
        ++state.partition_epoch;
        records.emplace_back(metadata::partition_changed{topic->id(), partition_id{p}, state});
      }
      return records;
    };
    broker::submit_metadata(node.state(0), decide, [](const result<void>& outcome) { EXPECT_TRUE(outcome); });
    node.run();
  }

  test_broker node{shards};
};

TEST_F(request_limits, fetch_reads_from_disk_only_what_fits_in_the_response) {
  fill(3, 10'000);
  node.disk->set_cached(false);
  for (std::uint32_t i = 0; i < shards; ++i) node.hold_workers(i);
  const auto response = node.send(node.connection(), fetch_version, fetch_all(42'000, 21'000));
  std::size_t disk_reads = 0;
  for (std::uint32_t i = 0; i < shards; ++i) disk_reads += node.waiting_jobs(i);
  EXPECT_EQ(disk_reads, 2U);
  node.release_workers();
  EXPECT_EQ(fetched(response), (indexes{0, 1}));
}

TEST_F(request_limits, small_fetch_reads_each_partition_once) {
  fill(1, 100);
  const auto before = partition_reads();
  EXPECT_EQ(with_records(call(fetch_all(1 << 20, 1 << 20))).size(), 16U);
  EXPECT_EQ(partition_reads() - before, 16U);
}

TEST_F(request_limits, only_the_first_partition_with_records_exceeds_the_limits) {
  for (const std::int32_t p : {9, 9, 12, 12}) write_to(p, 5000);
  for (const bool is_cached : {true, false}) {
    node.disk->set_cached(is_cached);
    for (const auto& request : {fetch_all(0, 0), fetch_all(100, 1 << 20), fetch_all(1 << 20, 100)})
      EXPECT_EQ(with_records(call(request)), indexes{9}) << is_cached << ' ' << request.max_bytes;
  }
}

TEST_F(request_limits, session_serves_every_partition_in_turn) {
  fill(3, 10'000);
  node.disk->set_cached(false);
  auto request = fetch_all(42'000, 21'000);
  for (request.session_epoch = 0; request.session_epoch < partitions / 2; ++request.session_epoch) {
    const auto response = call(request);
    EXPECT_EQ(with_records(response), (indexes{2 * request.session_epoch, 2 * request.session_epoch + 1}));
    request.session_id = response.session_id;
    request.topics.clear();
  }
}

TEST_F(request_limits, stalled_read_delays_a_follower_only_once) {
  add_follower();
  auto request = fetch_all(1 << 24, 1 << 20);
  request.replica_id = follower;
  request.session_epoch = 0;
  request.session_id = call(request).session_id;
  request.topics.clear();
  request.max_wait_ms = 200;
  const auto next_fetch = [&] {
    ++request.session_epoch;
    return node.send(node.connection(), fetch_version, request);
  };
  for (const std::int32_t p : {0, 0, 1}) write_to(p, 100'000);
  node.disk->set_cached(false);
  node.hold_workers(node.state(0).owner_of(topic_id_of(node, "t"), partition_id{0}).value());
  const auto delayed = next_fetch();
  node.advance(200);
  EXPECT_EQ(fetched(delayed), indexes{1});
  write_to(2, 100);
  EXPECT_EQ(fetched(next_fetch()), indexes{2});
  const auto resumed = next_fetch();
  node.release_workers();
  EXPECT_EQ(fetched(resumed), indexes{0});
}

TEST_F(request_limits, share_fetch_adds_up_min_bytes_over_shards) {
  join(node);
  const auto response = node.send(node.connection(), share_version, share_fetch_all(3000));
  for (const std::int32_t p : {3, 7, 11}) {
    EXPECT_FALSE(response->arrived);
    write_to(p, 1000);
  }
  EXPECT_EQ(with_records(node.decode<protocol::share_fetch_response>(response, share_version)), (indexes{3, 7, 11}));
}

TEST_F(request_limits, share_fetch_keeps_max_bytes_and_max_records) {
  join(node);
  fill(1, 1000);
  auto request = share_fetch_all(1);
  request.max_bytes = 2500;
  EXPECT_EQ(with_records(node.call<protocol::share_fetch_response>(share_version, request)).size(), 2U);
  request.share_session_epoch = 1;
  request.max_bytes = 1 << 20;
  request.max_records = 5;
  EXPECT_EQ(with_records(node.call<protocol::share_fetch_response>(share_version, request)).size(), 5U);
}

TEST_F(request_limits, produce_releases_its_payload_while_it_waits_for_replication) {
  add_follower();
  const std::string value(50'000, 'x');
  const auto response = send_produce(node, node.connection(), "t", 0, batch(node, {value}, {}));
  EXPECT_GT(response->released_bytes, value.size());
  EXPECT_FALSE(response->arrived);
  auto acknowledgement = fetch_request("t", 0, 1);
  acknowledgement.replica_id = follower;
  call(acknowledgement);
  const auto topic = node.decode<protocol::produce_response>(response, produce_version).responses.at(0);
  EXPECT_EQ(topic.name, "t");
  EXPECT_EQ(topic.partition_responses.at(0).error_code, error_code::none);
  EXPECT_EQ(read_all(node, "t", 0), std::vector{"0:" + value});
}

TEST_F(request_limits, produce_keeps_its_payload_until_it_is_appended) {
  write_to(0, 1);
  node.stop();
  node.start();
  for (std::uint32_t i = 0; i < shards; ++i) node.hold_workers(i);  // the log can't be opened
  const std::string value(50'000, 'x');
  const auto response = send_produce(node, node.connection(), "t", 0, batch(node, {value}, {}));
  node.advance(300);
  EXPECT_FALSE(response->arrived);
  EXPECT_EQ(response->released_bytes, 0U);
  node.release_workers();
  EXPECT_EQ(read_all(node, "t", 0, 1), std::vector{"1:" + value});
}

}  // namespace
}  // namespace jackdaw::testing
