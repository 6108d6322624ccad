// The minimum ISR that a leader enforces while a reassignment adds replicas.
#include "broker_fixture.hpp"
#include "entry/metadata_submit.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::testing {
namespace {

class minimum_isr : public broker_test {
 protected:
  // Brokers 2 and 3 are being added to t-0, and only its leader is in sync.
  static void reassign(test_broker& b, const metadata::broker_list& eligible) {
    broker::submit_metadata(
        b.state(0),
        [eligible](const metadata::image& image, random_source&) {
          const auto* topic = image.find_topic("t");
          auto state = topic->partition(partition_id{0});
          state.replicas = metadata::broker_list{broker_id{1}, broker_id{2}, broker_id{3}};
          state.adding_replicas = metadata::broker_list{broker_id{2}, broker_id{3}};
          state.elr = eligible;
          ++state.partition_epoch;
          return std::vector<metadata::record>{metadata::partition_changed{topic->id(), partition_id{0}, state}};
        },
        [](const result<void>& outcome) { EXPECT_TRUE(outcome); });
    b.run();
  }
  error_code write(test_broker& b, const std::string& value, std::int16_t acks) {
    const auto sent = send_produce(b, b.connection(), "t", 0, batch(b, {value}, producer{}), acks);
    return b.decode<protocol::produce_response>(sent, produce_version)
        .responses.at(0)
        .partition_responses.at(0)
        .error_code;
  }
};

// A controller of release 0.3.0 counts adding replicas towards the minimum, so it can list one as eligible.
TEST_F(minimum_isr, counts_adding_replicas_only_while_a_replica_is_eligible) {
  test_broker b(1);
  ASSERT_EQ(create_topic(b, "t", 1, {{"min.insync.replicas", "2"}}), error_code::none);
  reassign(b, {});
  EXPECT_EQ(write(b, "a", -1), error_code::none);
  reassign(b, metadata::broker_list{broker_id{2}});
  EXPECT_EQ(write(b, "b", -1), error_code::not_enough_replicas);
  EXPECT_EQ(write(b, "c", 1), error_code::none);
  EXPECT_EQ(read_all(b, "t", 0), std::vector<std::string>{"0:a"});
  reassign(b, {});
  EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"0:a", "1:c"}));
}

}  // namespace
}  // namespace jackdaw::testing
