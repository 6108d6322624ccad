// A fetch must not return what a cursor or a session remembers from before a change.
#include <string>
#include <vector>

#include "broker_fixture.hpp"
#include "jackdaw/metadata/acl_records.hpp"
#include "jackdaw/protocol/messages/create_acls.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "support/test_batch.hpp"

namespace jackdaw::testing {
namespace {

// With one shard, pipelined requests are all handled before the cursors report at the end of the batch.
class fetch_cursors : public broker_test {
 protected:
  using response = protocol::fetch_response;
  using texts = std::vector<std::string>;
  static constexpr std::int32_t wait_ms = 10'000;

  void SetUp() override {
    ASSERT_EQ(create_topic(b, "t", 2), error_code::none);
    ASSERT_EQ(produce(b, "t", 1, {"other"}).error_code, error_code::none);
  }
  // Partition 1 always has a record to return, so this fetch does not wait.
  static protocol::fetch_request fetch_both(std::int64_t from) {
    auto request = fetch_request("t", 0, from, wait_ms);
    request.topics[0].partitions.push_back(fetch_request("t", 1, 0).topics[0].partitions[0]);
    return request;
  }
  producer init_producer() {
    protocol::init_producer_id_request request;
    request.transactional_id = "tx";
    request.transaction_timeout_ms = 60'000;
    const auto granted = b.call<protocol::init_producer_id_response>(4, request);
    EXPECT_EQ(granted.error_code, error_code::none);
    return {granted.producer_id, granted.producer_epoch, 0};
  }
  void send_in_transaction(producer& p, const std::string& value) {
    const auto records = make_batch(1, value, 1000, from_producer(p.id.value(), p.epoch.value(), p.sequence++, true));
    protocol::produce_request request;
    request.acks = -1;
    request.timeout_ms = 1000;
    request.transactional_id = "tx";
    auto& topic = request.topic_data.emplace_back();
    topic.name = "t";
    auto& part = topic.partition_data.emplace_back();
    part.index = partition_id{0};
    part.records = protocol::records_view::of(records);
    b.send(b.connection(), produce_version, request);
  }
  error_code deny_reads() {
    protocol::create_acls_request request;
    auto& acl = request.creations.emplace_back();
    acl.resource_type = static_cast<std::int8_t>(metadata::resource_type::topic);
    acl.resource_name = "t";
    acl.principal = "User:ANONYMOUS";
    acl.host = "*";
    acl.operation = static_cast<std::int8_t>(metadata::acl_operation::read);
    acl.permission_type = 2;  // deny
    return b.call<protocol::create_acls_response>(3, request).results.at(0).error_code;
  }

  test_broker b{1,
                {"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                 "allow.everyone.if.no.acl.found=true"}};
  broker::connection_id consumer = b.connect(0);
};

TEST_F(fetch_cursors, a_row_pushed_for_read_uncommitted_does_not_complete_a_read_committed_fetch) {
  auto writer = init_producer();
  send_in_transaction(writer, "first");
  auto request = fetch_both(0);
  request.session_epoch = 0;
  const auto opened = b.decode<response>(b.send(consumer, fetch_version, request), fetch_version);
  ASSERT_EQ(values_of(opened).size(), 2U);
  ASSERT_NE(opened.session_id, 0);

  b.hold();
  send_in_transaction(writer, "uncommitted");
  request = fetch_request("t", 0, 1, wait_ms);
  request.session_id = opened.session_id;
  request.session_epoch = 1;
  const auto uncommitted = b.send(consumer, fetch_version, request);
  request.session_epoch = 2;
  request.isolation_level = 1;
  b.send(consumer, fetch_version, request);  // returns the new high watermark, so the next fetch has nothing to read
  request.session_epoch = 3;
  auto& forgotten = request.forgotten_topics_data.emplace_back();
  forgotten.topic = "t";
  forgotten.partitions = {partition_id{1}};
  const auto committed = b.send(consumer, fetch_version, request);
  b.release();
  b.advance(wait_ms);

  ASSERT_EQ(values_of(b.decode<response>(uncommitted, fetch_version)), texts{"0:other"});
  const auto result = b.decode<response>(committed, fetch_version);
  EXPECT_EQ(result.error_code, error_code::none);
  EXPECT_EQ(values_of(result), texts{});
  EXPECT_EQ(read_all(b, "t", 0).size(), 2U);
}

TEST_F(fetch_cursors, a_fetch_without_a_session_reports_a_revoked_permission_without_waiting) {
  ASSERT_EQ(produce(b, "t", 0, {"first"}).error_code, error_code::none);
  const auto idle = b.send(consumer, fetch_version, fetch_request("t", 0, 1, 10));
  b.advance(10);
  ASSERT_EQ(values_of(b.decode<response>(idle, fetch_version)), texts{});
  ASSERT_EQ(deny_reads(), error_code::none);

  const auto denied = b.send(consumer, fetch_version, fetch_request("t", 0, 1, wait_ms));
  ASSERT_TRUE(denied->arrived);
  EXPECT_EQ(b.decode<response>(denied, fetch_version).responses.at(0).partitions.at(0).error_code,
            error_code::topic_authorization_failed);
}

TEST_F(fetch_cursors, a_response_without_a_session_has_the_high_watermark_of_an_earlier_write) {
  ASSERT_EQ(alter(b, topic_type, "t", "jackdaw.write.caching", "true"), error_code::none);
  ASSERT_EQ(produce(b, "t", 0, {"first"}).error_code, error_code::none);
  const auto request = fetch_both(1);
  ASSERT_EQ(values_of(b.decode<response>(b.send(consumer, fetch_version, request), fetch_version)), texts{"0:other"});

  b.hold();
  send_produce(b, b.connection(), "t", 0, batch(b, {"second"}, {}));
  const auto pending = b.send(consumer, fetch_version, request);
  b.release();

  const auto result = b.decode<response>(pending, fetch_version);
  EXPECT_EQ(result.responses.at(0).partitions.at(0).high_watermark, offset{2});
  EXPECT_EQ(values_of(result), (texts{"1:second", "0:other"}));
}

}  // namespace
}  // namespace jackdaw::testing
