// Deleted topics' names, and when others may have them.
#include "partitions/storage/taken_names.hpp"

#include <gtest/gtest.h>

#include "broker_fixture.hpp"

namespace jackdaw::testing {
namespace {

using broker::taken_names;
using topic_ids = std::vector<uuid>;

const log::topic_partition name_0{"t", partition_id{0}};
const log::topic_partition name_1{"t", partition_id{1}};
constexpr uuid earlier_id{1, 1}, later_id{2, 2};

TEST(taken_names, are_free_when_no_shard_has_a_log_of_the_topic_left) {
  taken_names names;
  names.topic_deleted({"t", earlier_id});
  names.log_leaves(name_0);
  names.log_leaves(name_0);  // two jobs are at it
  EXPECT_TRUE(names.contains(name_1)) << "another shard may have it";
  EXPECT_EQ(names.take_left("t"), topic_ids{});
  EXPECT_FALSE(names.log_left(name_0));
  EXPECT_TRUE(names.log_left(name_0));
  EXPECT_EQ(names.take_left("t"), topic_ids{earlier_id});
  EXPECT_EQ(names.take_left("t"), topic_ids{}) << "the others hear of it once";
  EXPECT_TRUE(names.contains(name_0));
  EXPECT_EQ(names.topic_left(earlier_id), "t");
  EXPECT_FALSE(names.contains(name_0));
}

TEST(taken_names, stay_taken_while_a_later_topic_of_the_name_goes_too) {
  taken_names names;
  names.topic_deleted({"t", earlier_id});
  EXPECT_EQ(names.take_left("t"), topic_ids{earlier_id});
  names.topic_deleted({"t", later_id});
  EXPECT_EQ(names.take_left("t"), topic_ids{later_id});
  EXPECT_EQ(names.topic_left(earlier_id), std::nullopt);
  EXPECT_TRUE(names.contains(name_0));
  EXPECT_EQ(names.topic_left(later_id), "t");
  EXPECT_FALSE(names.contains(name_0));
}

TEST(taken_names, of_replicas_that_moved_away_are_their_own_shards_affair) {
  taken_names names;
  names.log_leaves(name_1);
  EXPECT_TRUE(names.contains(name_1));
  EXPECT_FALSE(names.contains(name_0));
  EXPECT_TRUE(names.log_left(name_1));
  EXPECT_EQ(names.take_left("t"), topic_ids{});
  EXPECT_FALSE(names.contains(name_1));
}

// ---- a broker whose shard 1 has workers that do nothing for a while

class deleted_topics : public broker_test {
 protected:
  static constexpr std::uint32_t slow_shard = 1;
  deleted_topics() : b(2) {
    EXPECT_EQ(create_topic(b, "t", 2), error_code::none);
    for (const std::int32_t p : {0, 1}) produce(b, "t", p, {"old"});
    b.hold_workers(slow_shard);
    EXPECT_EQ(delete_topic(b, "t"), error_code::none) << "it waits for no directory";
  }
  std::vector<std::string> directories() {
    std::vector<std::string> names;
    for (const auto& e : *b.disk->list("/data")) {
      if (e.is_directory && e.name != "__cluster_metadata-0") names.push_back(e.name);
    }
    return names;
  }
  test_broker b;
};

TEST_F(deleted_topics, hold_up_no_other_change_of_the_cluster) {
  EXPECT_EQ(create_topic(b, "other", 2), error_code::none);
  EXPECT_EQ(delete_topic(b, "other"), error_code::none);
  ASSERT_EQ(create_topic(b, "u"), error_code::none);
  EXPECT_EQ(alter(b, topic_type, "u", "retention.ms", "60000"), error_code::none);
  b.release_workers();
}

TEST_F(deleted_topics, keep_only_new_ones_of_their_name_waiting) {
  ASSERT_EQ(create_topic(b, "t", 2), error_code::none);
  std::vector<std::shared_ptr<test_broker::answer>> written;
  for (const std::int32_t p : {0, 1}) written.push_back(send_produce(b, b.connection(), "t", p, batch(b, {"new"}, {})));
  for (const auto& w : written) EXPECT_FALSE(w->arrived) << "whichever shard has the partition now";
  EXPECT_EQ(directories().size(), 1u) << "the old one of the slow shard";
  b.release_workers();
  for (const auto& w : written) EXPECT_TRUE(w->arrived);
  for (const std::int32_t p : {0, 1}) EXPECT_EQ(read_all(b, "t", p), std::vector<std::string>{"0:new"});
  EXPECT_EQ(directories(), (std::vector<std::string>{"t-0", "t-1"}));
}

TEST_F(deleted_topics, may_be_made_again_and_deleted_again_meanwhile) {
  for (int i = 0; i < 3; ++i) {
    ASSERT_EQ(create_topic(b, "t", 2), error_code::none);
    const auto in_vain = send_produce(b, b.connection(), "t", 0, batch(b, {"lost"}, {}));
    ASSERT_EQ(delete_topic(b, "t"), error_code::none);
    EXPECT_TRUE(in_vain->arrived) << "it waits no longer than its topic lives";
  }
  ASSERT_EQ(create_topic(b, "t", 2), error_code::none);
  b.release_workers();
  EXPECT_EQ(directories(), (std::vector<std::string>{"t-0", "t-1"}));
  for (const std::int32_t p : {0, 1}) EXPECT_EQ(produce(b, "t", p, {"new"}).base_offset, offset{0});
}

TEST_F(deleted_topics, answer_those_who_wait_for_the_next_one_when_the_broker_stops) {
  ASSERT_EQ(create_topic(b, "t", 2), error_code::none);
  std::vector<std::shared_ptr<test_broker::answer>> waiting;
  for (const std::int32_t p : {0, 1}) waiting.push_back(send_produce(b, b.connection(), "t", p, batch(b, {"new"}, {})));
  b.stop();
  b.start();
  EXPECT_EQ(directories(), (std::vector<std::string>{"t-0", "t-1"}));
  // Shard 0 stops last, so it can still append.
  for (std::int32_t p = 0; const auto& one : waiting) {
    ASSERT_TRUE(one->arrived);
    const auto response = b.decode<protocol::produce_response>(one, produce_version);
    const bool is_written = response.responses.at(0).partition_responses.at(0).error_code == error_code::none;
    EXPECT_EQ(read_all(b, "t", p++), std::vector<std::string>(is_written ? 1 : 0, "0:new"));
  }
}

}  // namespace
}  // namespace jackdaw::testing
