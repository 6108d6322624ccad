// The broker's core, linked without any feature library. A reference from the core to a feature fails this link.
#include <gmock/gmock.h>

#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "node/supported_apis.hpp"
#include "unit/broker/replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;

class core_without_features : public replication_test {
 protected:
  std::vector<std::string> fetch_values(broker_id leader) {
    protocol::fetch_request request;
    auto& t = request.topics.emplace_back();
    t.topic = "t";
    auto& p = t.partitions.emplace_back();
    p.fetch_offset = offset{0};
    p.partition_max_bytes = 1 << 20;
    const auto response = client.send<protocol::fetch_response>(leader, 0, 12, request);
    if (!cluster.run_until([&] { return response->arrived; })) return {"no response"};
    const auto& records = response->body.responses.at(0).partitions.at(0).records;
    if (!records) return {};
    std::vector<std::string> values;
    protocol::batch_iterator batches(bytes_view{records->data, records->size});
    for (auto batch = batches.next(); batch && *batch; batch = batches.next()) {
      protocol::record_reader reader;
      EXPECT_TRUE(reader.open(**batch));
      for (protocol::record_view r; *reader.next(r);) values.emplace_back(as_text(*r.value));
    }
    return values;
  }

  offset latest_offset(broker_id leader) {
    protocol::list_offsets_request request;
    request.replica_id = broker_id{-1};
    auto& t = request.topics.emplace_back();
    t.name = "t";
    t.partitions.emplace_back().timestamp = -1;
    const auto response = client.send<protocol::list_offsets_response>(leader, 0, 1, request);
    if (!cluster.run_until([&] { return response->arrived; })) return no_offset;
    return response->body.topics.at(0).partitions.at(0).offset;
  }
};

TEST_P(core_without_features, produces_replicates_and_fetches) {
  start_all();
  make_topic(1);
  ASSERT_TRUE(cluster.run_until([&] { return leads(n1); }));
  EXPECT_EQ(write(n1, "a").error_code, error_code::none);
  EXPECT_EQ(write(n1, "b").error_code, error_code::none);
  ASSERT_TRUE(cluster.run_until([&] { return all_have(offset{2}); }));
  EXPECT_THAT(fetch_values(n1), ElementsAre("a", "b"));

  elect(n2);
  ASSERT_TRUE(cluster.run_until([&] { return leads(n2); }));
  EXPECT_EQ(write(n2, "c").error_code, error_code::none);
  EXPECT_THAT(fetch_values(n2), ElementsAre("a", "b", "c"));
  EXPECT_EQ(latest_offset(n2), offset{3});
  cluster.shut_down(n3);
}

INSTANTIATE_TEST_SUITE_P(seeds, core_without_features, ::testing::Values(std::uint64_t{1}));

TEST(core_apis, exclude_those_of_features) {
  const auto is_supported = [](protocol::api_key key) {
    return broker::find_answered_api(static_cast<std::int16_t>(key)) != nullptr;
  };
  EXPECT_TRUE(is_supported(protocol::api_key::produce));
  EXPECT_FALSE(is_supported(protocol::api_key::share_fetch));
  EXPECT_FALSE(is_supported(protocol::api_key::sample_logs));
  EXPECT_FALSE(is_supported(protocol::api_key::alter_cluster_link));
}

}  // namespace
}  // namespace jackdaw::testing
