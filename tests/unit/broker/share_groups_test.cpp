// Share groups (KIP-932) on one node, as their members see them.
#include <gmock/gmock.h>

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/share_group_describe.hpp"
#include "share_fixture.hpp"

namespace jackdaw::testing {
namespace {

class share_groups : public share_test {
 protected:
  share_groups() { EXPECT_EQ(create_topic(b, "t"), error_code::none); }

  test_broker b;
};

TEST_F(share_groups, a_member_gets_records_and_acknowledges_them) {
  write(b, 10);
  join(b);
  const auto a = b.call<protocol::share_fetch_response>(share_version, fetch_of(b, "m", 0));
  EXPECT_EQ(told(a), "0-9:1");
  EXPECT_EQ(a.acquisition_lock_timeout_ms, 30'000);
  protocol::batch_iterator batches(
      {a.responses.at(0).partitions.at(0).records.data, a.responses.at(0).partitions.at(0).records.size});
  const auto batch = batches.next();
  ASSERT_TRUE(batch && *batch);
  EXPECT_EQ((*batch)->record_count(), 10);
  EXPECT_EQ(fetch(b, "m", 1, {{0, 4, {accept}}}), "");
  EXPECT_EQ(acknowledge(b, "m", 2, {{5, 9, {accept, release, accept, reject, accept}}}), error_code::none);
  EXPECT_EQ(fetch(b, "m", 3), "6-6:2");
}

TEST_F(share_groups, members_share_a_partition_and_a_lock_gives_records_back) {
  join(b);
  join(b, "n");
  write(b, 4);
  write(b, 4);
  auto few = fetch_of(b, "m", 0);
  few.max_records = 3;
  few.share_acquire_mode = 1;
  EXPECT_EQ(told(b.call<protocol::share_fetch_response>(share_version, few)), "0-2:1");
  EXPECT_EQ(fetch(b, "n", 0), "3-7:1");
  EXPECT_EQ(acknowledge(b, "n", 1, {{0, 0, {accept}}}), error_code::invalid_record_state) << "it is m's";
  b.advance(20'000);
  EXPECT_EQ(acknowledge(b, "m", 1, {{1, 1, {renew}}}, true), error_code::none);
  EXPECT_EQ(acknowledge(b, "m", 2, {{1, 1, {renew}}}), error_code::invalid_request);
  b.advance(10'000);
  EXPECT_EQ(fetch(b, "n", 2), "0-0:2 2-7:2");
  EXPECT_EQ(alter(b, group_type, "g", "share.renew.acknowledge.enable", "false"), error_code::none);
  EXPECT_EQ(acknowledge(b, "m", 3, {{1, 1, {renew}}}, true), error_code::invalid_record_state);
}

TEST_F(share_groups, a_fetch_waits_for_records_that_come_or_come_back) {
  join(b);
  const auto other = b.connect(1);
  EXPECT_EQ(fetch(b, "m", 0), "");
  auto waiting = b.send(b.connection(), share_version, fetch_of(b, "m", 1, {}, 60'000));
  b.run();
  EXPECT_FALSE(waiting->arrived);
  write(b, 3);
  EXPECT_EQ(told(b.decode<protocol::share_fetch_response>(waiting, share_version)), "0-2:1");
  waiting = b.send(other, share_version, fetch_of(b, "n", 0, {}, 60'000));
  b.run();
  EXPECT_FALSE(waiting->arrived);
  EXPECT_EQ(acknowledge(b, "m", 2, {{1, 2, {release}}}), error_code::none);
  EXPECT_EQ(told(b.decode<protocol::share_fetch_response>(waiting, share_version)), "1-2:2");
  waiting = b.send(b.connection(), share_version, fetch_of(b, "m", 3, {}, 500));
  b.advance(499);
  EXPECT_FALSE(waiting->arrived);
  b.advance(1);
  EXPECT_EQ(told(b.decode<protocol::share_fetch_response>(waiting, share_version)), "");
}

TEST_F(share_groups, what_a_lost_connection_had_goes_to_others) {
  join(b);
  write(b, 5);
  const auto other = b.connect(1);
  auto first = b.send(other, share_version, fetch_of(b, "n", 0));
  b.run();
  EXPECT_EQ(told(b.decode<protocol::share_fetch_response>(first, share_version)), "0-4:1");
  const auto waiting = b.send(b.connection(), share_version, fetch_of(b, "m", 0, {}, 60'000));
  b.run();
  EXPECT_FALSE(waiting->arrived);
  b.disconnect(other);
  b.run();
  EXPECT_EQ(told(b.decode<protocol::share_fetch_response>(waiting, share_version)), "0-4:2");
}

TEST_F(share_groups, records_that_a_worker_reads_for_a_member_that_left_go_to_others_at_once) {
  join(b);
  EXPECT_EQ(fetch(b, "m", 0), "");
  write(b, 5);
  b.disk->set_cached(false);
  for (const std::uint32_t shard : {0U, 1U}) b.hold_workers(shard);
  const auto other = b.connect(1);
  b.send(other, share_version, fetch_of(b, "n", 0));
  b.run();
  ASSERT_GT(b.waiting_jobs(0) + b.waiting_jobs(1), 0U) << "the log is being read";
  b.disconnect(other);
  b.release_workers();
  b.run();
  EXPECT_EQ(fetch(b, "m", 1), "0-4:1");
}

TEST_F(share_groups, a_fetch_whose_session_ends_is_answered_and_acquires_nothing) {
  join(b);
  EXPECT_EQ(fetch(b, "m", 0), "");
  const auto other = b.connect(1);
  const auto waiting = b.send(other, share_version, fetch_of(b, "n", 0, {}, 60'000));
  b.run();
  EXPECT_FALSE(waiting->arrived);
  protocol::share_acknowledge_request last;
  last.group_id = "g";
  last.member_id = "n";
  last.share_session_epoch = -1;
  const auto ended = b.send(other, share_version, last);
  b.run();
  EXPECT_TRUE(ended->arrived);
  EXPECT_EQ(told(b.decode<protocol::share_fetch_response>(waiting, share_version)), "");
  write(b, 5);
  EXPECT_EQ(fetch(b, "m", 1), "0-4:1");
}

TEST_F(share_groups, a_fetch_whose_connection_ends_during_a_read_leaves_no_watcher) {
  join(b);
  EXPECT_EQ(fetch(b, "m", 0), "");
  for (int i = 0; i < 2; ++i) write(b, 5);  // the newest batch alone would need no worker
  b.disk->set_cached(false);
  for (const std::uint32_t shard : {0U, 1U}) b.hold_workers(shard);
  auto asked = fetch_of(b, "n", 0);
  asked.max_wait_ms = 500;
  asked.min_bytes = 100'000;
  const auto other = b.connect(1);
  b.send(other, share_version, asked);
  b.run();
  ASSERT_GT(b.waiting_jobs(0) + b.waiting_jobs(1), 0U) << "the log is being read";
  b.disconnect(other);
  b.release_workers();
  const broker::partition_key key{asked.topics[0].topic_id, partition_id{0}};
  auto& owner = b.state(b.state(0).owner_of(key.topic_id, key.partition).value());
  EXPECT_TRUE(owner.partitions.find_open(key)->readers().cursors.empty());
}

TEST_F(share_groups, a_session_that_is_replaced_during_a_read_acquires_nothing) {
  join(b);
  EXPECT_EQ(fetch(b, "m", 0), "");
  write(b, 5);
  b.disk->set_cached(false);
  for (const std::uint32_t shard : {0U, 1U}) b.hold_workers(shard);
  const auto before = b.connect(1);
  const auto after = b.connect(1);
  const auto replaced = b.send(before, share_version, fetch_of(b, "n", 0));
  b.run();
  auto none = fetch_of(b, "n", 0);
  none.topics.clear();
  b.send(after, share_version, none);
  b.run();
  b.release_workers();
  b.run();
  EXPECT_EQ(told(b.decode<protocol::share_fetch_response>(replaced, share_version)), "");
  EXPECT_EQ(fetch(b, "m", 1), "0-4:1");
}

TEST_F(share_groups, sessions_are_counted_as_in_kafka) {
  join(b);
  write(b, 5);
  EXPECT_EQ(fetch(b, "m", 1), "SHARE_SESSION_NOT_FOUND");
  EXPECT_EQ(acknowledge(b, "m", 1, {{0, 0, {accept}}}), error_code::share_session_not_found);
  EXPECT_EQ(acknowledge(b, "m", 0, {{0, 0, {accept}}}), error_code::invalid_share_session_epoch);
  EXPECT_EQ(fetch(b, "m", 0, {{0, 0, {accept}}}), "INVALID_REQUEST");
  EXPECT_EQ(fetch(b, "m", 0), "0-4:1");
  EXPECT_EQ(fetch(b, "m", 2), "INVALID_SHARE_SESSION_EPOCH");
  EXPECT_EQ(fetch(b, "m", 1, {{1, 1, {accept}}, {0, 0, {accept}}}), "ack INVALID_REQUEST");
  auto final_one = fetch_of(b, "m", -1, {{0, 1, {accept}}});
  final_one.max_records = 0;
  EXPECT_EQ(told(b.call<protocol::share_fetch_response>(share_version, final_one)), "");
  EXPECT_EQ(fetch(b, "m", 0), "2-4:2") << "it had gone back";
}

TEST_F(share_groups, what_was_accepted_survives_a_crash) {
  join(b);
  write(b, 10);
  EXPECT_EQ(fetch(b, "m", 0), "0-9:1");
  EXPECT_EQ(acknowledge(b, "m", 1, {{0, 3, {accept}}, {6, 6, {accept}}, {7, 7, {release}}}), error_code::none);
  b.crash(crash_kind::process);
  b.start();
  EXPECT_EQ(beat(b, "g", "m", 1).error_code, error_code::none) << "it is still a member";
  EXPECT_EQ(fetch(b, "m", 0), "4-5:1 7-7:2 8-9:1");
}

TEST_F(share_groups, a_group_begins_where_its_settings_say) {
  write(b, 5);
  EXPECT_EQ(beat(b, "g", "m", 0, {"t"}).error_code, error_code::none);
  EXPECT_EQ(fetch(b, "m", 0), "") << "latest";
  b.crash(crash_kind::process);
  b.start();
  write(b, 2);
  EXPECT_EQ(fetch(b, "m", 0), "5-6:1") << "the place was kept";
}

TEST_F(share_groups, are_described) {
  join(b);
  protocol::share_group_describe_request asked;
  asked.group_ids = {"g", "absent"};
  const auto a = b.call<protocol::share_group_describe_response>(1, asked);
  ASSERT_EQ(a.groups.size(), 2U);
  EXPECT_EQ(a.groups[0].group_state, "Stable");
  EXPECT_EQ(a.groups[0].assignor_name, "simple");
  ASSERT_EQ(a.groups[0].members.size(), 1U);
  EXPECT_EQ(a.groups[0].members[0].client_host, "/127.0.0.1");
  ASSERT_EQ(a.groups[0].members[0].assignment.topic_partitions.size(), 1U);
  EXPECT_EQ(a.groups[0].members[0].assignment.topic_partitions[0].topic_name, "t");
  EXPECT_EQ(a.groups[1].error_code, error_code::group_id_not_found);
  EXPECT_EQ(beat(b, "", "m", 0, {"t"}).error_code, error_code::invalid_request);
  EXPECT_EQ(beat(b, "h", "m", 0).error_code, error_code::invalid_request);
}

}  // namespace
}  // namespace jackdaw::testing
