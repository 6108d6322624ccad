#include "assignments.hpp"
#include "balance_support.hpp"
#include "jackdaw/controller/topics.hpp"
#include "placement.hpp"

namespace jackdaw::controller {
namespace {

class cordoning : public ::testing::Test, public operated_cluster {
 protected:
  cordoning() { brokers(3).topic("t", 1, {broker_id(1), broker_id(2)}); }
};

TEST_F(cordoning, excludes_the_broker_from_new_partitions) {
  EXPECT_TRUE(cordon("3", " * ").notes.empty());
  EXPECT_EQ(brokers_for_placement(image()).size(), 2U);
  EXPECT_EQ(text(check_assignment(image(), broker_ids({3}), 0)),
            "39: The manual partition assignment includes broker 3, but all its log directories are cordoned.");
  cordon("3", "");
  EXPECT_EQ(brokers_for_placement(image()).size(), 3U);
}

TEST_F(cordoning, reassignment_can_keep_a_replica_but_not_add_one) {
  cordon("1");
  cordon("3");
  EXPECT_TRUE(reassign("t", 0, broker_ids({2, 1})).ok());
  EXPECT_FALSE(reassign("t", 0, broker_ids({2, 3})).ok());
}

TEST_F(cordoning, internal_topics_use_a_cordoned_broker_only_if_necessary) {
  cordon("3");
  protocol::create_topics_request request;
  for (const auto& [name, factor] : {std::pair{"__consumer_offsets", 3}, {"__transaction_state", 2}, {"u", 3}}) {
    auto& t = request.topics.emplace_back();
    t.name = name;
    t.num_partitions = 3;
    t.replication_factor = static_cast<std::int16_t>(factor);
  }
  random_source random(1);
  apply(create_topics(image(), request, config_, random).records);
  ASSERT_EQ(image().topic_count(), 3U);
  EXPECT_EQ(state("__consumer_offsets").replicas.size(), 3U);
  for (std::int32_t p = 0; p < 3; ++p) EXPECT_FALSE(state("__transaction_state", p).replicas.contains(broker_id(3)));
}

TEST_F(cordoning, reports_unsupported_values) {
  EXPECT_FALSE(cordon("").outcome.ok());
  EXPECT_FALSE(cordon("01").outcome.ok());
  EXPECT_FALSE(cordon("1", "*,/data").outcome.ok());
  EXPECT_EQ(cordon("1", "/data").notes.size(), 1U);
  EXPECT_EQ(brokers_for_placement(image()).size(), 3U);
}

TEST_F(cordoning, survives_a_restart_but_not_unregistration) {
  cordon("3");
  fence(3).restart(3, true);
  EXPECT_TRUE(is_cordoned(image(), broker_id(3)));
  config(metadata::config_resource::broker, "3", "leader.replication.throttled.rate", "1");
  apply(unregister_broker(image(), config_, broker_id(3)).records);
  EXPECT_TRUE(image().configs(metadata::config_resource::broker, "3").empty());
}

}  // namespace
}  // namespace jackdaw::controller
