// How far share groups are, read_committed ones, and their dead-letter queues.
#include <gmock/gmock.h>

#include "jackdaw/protocol/messages/alter_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/delete_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/describe_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "share_fixture.hpp"
#include "support/test_batch.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;

class share_offsets : public share_test {
 protected:
  share_offsets() { EXPECT_EQ(create_topic(b, "t"), error_code::none); }

  // "start lag" of partition 0, or nothing.
  std::string describe() {
    protocol::describe_share_group_offsets_request asked;
    auto& g = asked.groups.emplace_back();
    g.group_id = "g";
    g.topics.reset();
    const auto a = b.call<protocol::describe_share_group_offsets_response>(1, asked);
    if (a.groups.at(0).topics.empty()) return {};
    const auto& p = a.groups[0].topics.at(0).partitions.at(0);
    return std::to_string(p.start_offset.value()) + ' ' + std::to_string(p.lag);
  }
  error_code set_offset(std::int64_t to) {
    protocol::alter_share_group_offsets_request asked;
    asked.group_id = "g";
    auto& t = asked.topics.emplace_back();
    t.topic_name = "t";
    t.partitions.push_back({partition_id{0}, offset{to}, {}});
    const auto a = b.call<protocol::alter_share_group_offsets_response>(0, asked);
    return a.error_code != error_code::none ? a.error_code : a.responses.at(0).partitions.at(0).error_code;
  }
  error_code delete_offsets() {
    protocol::delete_share_group_offsets_request asked;
    asked.group_id = "g";
    asked.topics.emplace_back().topic_name = "t";
    return b.call<protocol::delete_share_group_offsets_response>(0, asked).responses.at(0).error_code;
  }

  void keep_copies_of_rejected() {
    EXPECT_EQ(create_topic(b, "dlq.t", 1, {{"errors.deadletterqueue.group.enable", "true"}}), error_code::none);
    EXPECT_EQ(alter(b, group_type, "g", "errors.deadletterqueue.topic.name", "dlq.t"), error_code::none);
    EXPECT_EQ(alter(b, group_type, "g", "errors.deadletterqueue.copy.record.enable", "true"), error_code::none);
  }

  test_broker b;
};

TEST_F(share_offsets, lag_counts_what_is_not_done_with) {
  EXPECT_EQ(describe(), "");
  join(b);
  write(b, 10);
  fetch(b, "m", 0);
  EXPECT_EQ(describe(), "-1 -1") << "nobody is done with any yet";
  EXPECT_EQ(acknowledge(b, "m", 1, {{0, 1, {accept}}, {5, 6, {accept}}}), error_code::none);
  EXPECT_EQ(describe(), "2 6");
}

TEST_F(share_offsets, are_set_and_deleted_while_nobody_is_in_the_group) {
  join(b);
  write(b, 10);
  fetch(b, "m", 0);
  EXPECT_EQ(set_offset(7), error_code::non_empty_group);
  EXPECT_EQ(beat(b, "g", "m", -1).error_code, error_code::none);
  EXPECT_EQ(set_offset(7), error_code::none);
  EXPECT_EQ(describe(), "7 3");
  EXPECT_EQ(acknowledge(b, "m", 1, {{0, 1, {accept}}}), error_code::fenced_state_epoch);
  join(b);
  EXPECT_EQ(fetch(b, "m", 0), "7-9:1");
  EXPECT_EQ(beat(b, "g", "m", -1).error_code, error_code::none);
  EXPECT_EQ(delete_offsets(), error_code::none);
  EXPECT_EQ(describe(), "");
}

TEST_F(share_offsets, are_described_and_deleted_though_nothing_was_read) {
  join(b);
  EXPECT_EQ(beat(b, "g", "m", -1).error_code, error_code::none);
  EXPECT_EQ(describe(), "-1 -1");
  EXPECT_EQ(delete_offsets(), error_code::none);
  EXPECT_EQ(describe(), "");
  EXPECT_EQ(delete_offsets(), error_code::unknown_topic_or_partition);
}

TEST_F(share_offsets, a_leader_can_not_bring_back_deleted_ones_when_a_member_returns) {
  join(b);
  write(b, 10);
  fetch(b, "m", 0);
  EXPECT_EQ(beat(b, "g", "m", -1).error_code, error_code::none);
  EXPECT_EQ(delete_offsets(), error_code::none);
  join(b);
  EXPECT_EQ(acknowledge(b, "m", 1, {{0, 1, {accept}}}), error_code::fenced_state_epoch);
  EXPECT_EQ(describe(), "-1 -1");
}

TEST_F(share_offsets, the_next_member_begins_where_they_were_set) {
  join(b);
  write(b, 10);
  fetch(b, "m", 0);
  EXPECT_EQ(acknowledge(b, "m", -1, {{0, 1, {accept}}}), error_code::none);
  EXPECT_EQ(beat(b, "g", "m", -1).error_code, error_code::none);
  b.run();
  EXPECT_EQ(describe(), "2 8");
  EXPECT_EQ(set_offset(7), error_code::none);
  join(b);
  EXPECT_EQ(fetch(b, "m", 0), "7-9:1");
}

TEST_F(share_offsets, rejected_records_are_told_of_in_a_topic) {
  keep_copies_of_rejected();
  join(b);
  write(b, 3);
  fetch(b, "m", 0);
  EXPECT_EQ(acknowledge(b, "m", 1, {{0, 2, {accept, reject, accept}}}), error_code::none);
  b.run();
  EXPECT_THAT(read_all(b, "dlq.t", 0), ElementsAre("0:v1"));
  EXPECT_EQ(describe(), "3 0");
}

TEST_F(share_offsets, a_letter_waits_until_its_record_can_be_read) {
  keep_copies_of_rejected();
  join(b);
  write(b, 3);
  fetch(b, "m", 0);
  b.disk->set_fault_hook([](disk_operation what, const std::string& path) -> std::optional<errc> {
    const bool fails = what == disk_operation::read && path.find("/t-0/") != std::string::npos;
    return fails ? std::optional(errc::io) : std::nullopt;
  });
  EXPECT_EQ(acknowledge(b, "m", 1, {{0, 2, {accept, reject, accept}}}), error_code::none);
  b.run();
  EXPECT_THAT(read_all(b, "dlq.t", 0), ElementsAre());
  b.disk->set_fault_hook(nullptr);
  b.advance(1000);
  EXPECT_THAT(read_all(b, "dlq.t", 0), ElementsAre("0:v1"));
}

TEST_F(share_offsets, only_committed_records_are_delivered_by_default) {
  join(b);
  protocol::init_producer_id_request init;
  init.transactional_id = "tx";
  init.transaction_timeout_ms = 60'000;
  const auto p = b.call<protocol::init_producer_id_response>(4, init);
  const auto records =
      make_batch(2, "aborted", 1000, from_producer(p.producer_id.value(), p.producer_epoch.value(), 0, true));
  protocol::produce_request asked;
  asked.acks = -1;
  asked.timeout_ms = 1000;
  asked.transactional_id = "tx";
  auto& topic = asked.topic_data.emplace_back();
  topic.name = "t";
  auto& part = topic.partition_data.emplace_back();
  part.records = protocol::records_view::of(records);
  EXPECT_EQ(b.call<protocol::produce_response>(12, asked).responses.at(0).partition_responses.at(0).error_code,
            error_code::none);
  write(b, 1);
  EXPECT_EQ(fetch(b, "m", 0), "") << "the transaction is open";
  protocol::end_txn_request end;
  end.transactional_id = "tx";
  end.producer_id = p.producer_id;
  end.producer_epoch = p.producer_epoch;
  EXPECT_EQ(b.call<protocol::end_txn_response>(5, end).error_code, error_code::none);
  b.run();
  EXPECT_EQ(fetch(b, "m", 1), "2-3:1");
}

}  // namespace
}  // namespace jackdaw::testing
