// Groups start a topic's new partitions at offset 0.
#include <gtest/gtest.h>

#include "group_fixture.hpp"
#include "jackdaw/protocol/messages/create_partitions.hpp"
#include "share_fixture.hpp"

namespace jackdaw::testing {
namespace {

protocol::error_code increase_partitions(test_broker& b, std::int32_t count, bool validate_only = false) {
  protocol::create_partitions_request asked;
  asked.validate_only = validate_only;
  auto& topic = asked.topics.emplace_back();
  topic.name = "t";
  topic.count = count;
  topic.assignments.reset();
  return b.call<protocol::create_partitions_response>(3, asked).results.at(0).error_code;
}

class new_partitions : public group_test {};

TEST_F(new_partitions, start_at_zero_for_the_groups_that_have_offsets_for_the_topic) {
  test_broker b(2);
  ASSERT_EQ(create_topic(b, "t", 2), error_code::none);
  ASSERT_EQ(create_topic(b, "other"), error_code::none);
  ASSERT_EQ(commit(b, "reader", {}, "t", 0, 7), error_code::none);
  ASSERT_EQ(commit(b, "unrelated", {}, "other", 0, 7), error_code::none);
  ASSERT_EQ(increase_partitions(b, 300), error_code::none);
  b.crash(crash_kind::power);
  b.start();
  EXPECT_EQ(committed(b, "reader", "t", 0), 7);
  EXPECT_EQ(committed(b, "reader", "t", 1), -1) << "an existing partition follows auto.offset.reset";
  EXPECT_EQ(committed(b, "reader", "t", 2), 0);
  EXPECT_EQ(committed(b, "reader", "t", 299), 0);
  EXPECT_EQ(committed(b, "unrelated", "t", 2), -1);
}

TEST_F(new_partitions, of_several_topics_start_at_zero_for_their_own_groups) {
  test_broker b(2);
  for (const auto* name : {"a", "b", "c", "d", "e"}) ASSERT_EQ(create_topic(b, name), error_code::none);
  for (const auto* name : {"b", "c", "e"}) ASSERT_EQ(commit(b, "reader", {}, name, 0, 7), error_code::none);
  protocol::create_partitions_request asked;
  for (const auto* name : {"e", "a", "d", "c"}) {
    auto& topic = asked.topics.emplace_back();
    topic.name = name;
    topic.count = 2;
    topic.assignments.reset();
  }
  b.call<protocol::create_partitions_response>(3, asked);
  for (const auto* name : {"c", "e"}) EXPECT_EQ(committed(b, "reader", name, 1), 0) << name;
  for (const auto* name : {"a", "b", "d"}) EXPECT_EQ(committed(b, "reader", name, 1), -1) << name;
}

TEST_F(new_partitions, a_validation_or_a_rejected_request_stores_no_offsets) {
  test_broker b(2, {"jackdaw.memory.groups.bytes=1048576"});
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  ASSERT_EQ(commit(b, "reader", {}, "t", 0, 7), error_code::none);
  EXPECT_EQ(increase_partitions(b, 2, true), error_code::none);
  EXPECT_EQ(increase_partitions(b, 2'000'000'000), error_code::policy_violation);
  EXPECT_EQ(increase_partitions(b, 9000), error_code::policy_violation) << "the offsets exceed the memory limit";
  EXPECT_EQ(committed(b, "reader", "t", 1), -1);
}

class new_share_partitions : public share_test {};

TEST_F(new_share_partitions, deliver_the_records_that_precede_the_first_fetch) {
  test_broker b(2);
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  ASSERT_EQ(beat(b, "g", "m", 0, {"t"}).error_code, error_code::none);
  ASSERT_EQ(fetch(b, "m", 0), "");
  ASSERT_EQ(increase_partitions(b, 2), error_code::none);
  ASSERT_EQ(produce(b, "t", 1, {"first", "second"}).error_code, error_code::none);
  auto asked = fetch_of(b, "m", 0);
  asked.topics.at(0).partitions.at(0).partition_index = partition_id{1};
  EXPECT_EQ(told(b.call<protocol::share_fetch_response>(share_version, asked)), "0-1:1");
}

}  // namespace
}  // namespace jackdaw::testing
