// Transactions on one node, as producers and readers see them.
#include <gmock/gmock.h>

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/describe_transactions.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/list_transactions.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"
#include "jackdaw/protocol/messages/txn_offset_commit.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "transaction_fixture.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST_F(transactions, are_read_once_they_are_committed) {
  auto p = init();
  EXPECT_EQ(write(p, 0, "a"), error_code::none);
  EXPECT_EQ(write(p, 1, "b"), error_code::none);
  EXPECT_THAT(read_committed(0), IsEmpty());
  EXPECT_THAT(read_all(b, "t", 0), ElementsAre("0:a0"));
  const auto after = next(p, true);
  EXPECT_EQ(after.id, p.id);
  EXPECT_EQ(after.epoch, p.epoch + 1);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0"));
  EXPECT_THAT(read_committed(1), ElementsAre("0:b0"));
  EXPECT_EQ(write(p, 0, "late"), error_code::invalid_producer_epoch);
}

TEST_F(transactions, that_are_aborted_are_named) {
  auto p = init();
  EXPECT_EQ(write(p, 0, "a"), error_code::none);
  p = next(p, false);
  EXPECT_EQ(write(p, 0, "b"), error_code::none);
  next(p, true);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0", "2:b0", "aborted " + std::to_string(p.id.value()) + "@0"));
}

TEST_F(transactions, an_abort_marker_survives_a_power_failure) {
  auto p = init();
  EXPECT_EQ(write(p, 0, "a"), error_code::none);
  p = next(p, false);
  b.crash(crash_kind::worst);
  b.start();
  EXPECT_EQ(write(p, 0, "b"), error_code::none);
  next(p, true);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0", "2:b0", "aborted " + std::to_string(p.id.value()) + "@0"));
}

TEST_F(transactions, an_abort_completes_without_disk_space_for_the_leader_epoch_checkpoint) {
  ASSERT_EQ(alter(b, topic_type, "t", "jackdaw.write.caching", "true"), error_code::none);
  auto p = init();
  EXPECT_EQ(write(p, 0, "a"), error_code::none);
  int failures = 0;
  b.disk->set_fault_hook([&](disk_operation what, const std::string& path) -> std::optional<errc> {
    if (what != disk_operation::write || path.find("/t-0/leader-epoch-checkpoint") == std::string::npos) return {};
    ++failures;
    return errc::no_space;
  });
  p = next(p, false);
  EXPECT_EQ(write(p, 1, "b"), error_code::none);
  next(p, true);
  b.disk->set_fault_hook(nullptr);
  EXPECT_GT(failures, 0);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0", "aborted " + std::to_string(p.id.value()) + "@0"));
  EXPECT_THAT(read_committed(1), ElementsAre("0:b0"));
}

TEST_F(transactions, an_abort_marker_is_written_again_if_the_second_recovery_attempt_truncates_it) {
  const auto p = init();
  EXPECT_EQ(write(p, 0, "a"), error_code::none);
  const std::string segment = "/data/t-0/00000000000000000001.log";  // the marker starts it
  std::set failing{disk_operation::sync, disk_operation::truncate};
  b.disk->set_fault_hook([&](disk_operation what, const std::string& path) -> std::optional<errc> {
    if (path != segment || failing.erase(what) == 0) return {};
    if (what == disk_operation::sync) b.disk->flip_bit(segment, protocol::batch_header_bytes, 0);
    return errc::io;
  });
  protocol::end_txn_request request;
  request.transactional_id = "tx";
  request.producer_id = p.id;
  request.producer_epoch = p.epoch;
  b.send(b.connect(0), 5, request);
  for (int i = 0; i < 5; ++i) {
    b.advance(1000);
    produce(b, "t", 0, {"later"});
  }
  b.disk->set_fault_hook(nullptr);
  EXPECT_THAT(failing, IsEmpty());
  EXPECT_THAT(read_committed(0), ::testing::Contains("aborted " + std::to_string(p.id.value()) + "@0"));
}

TEST_F(transactions, of_older_producers_have_what_they_were_told_to_have) {
  auto p = init();
  EXPECT_EQ(write(p, 0, "a", old_produce), error_code::transaction_abortable);
  EXPECT_EQ(add(p, 0), error_code::none);
  EXPECT_EQ(write(p, 0, "a", old_produce), error_code::none);
  EXPECT_EQ(write(p, 1, "b", old_produce), error_code::transaction_abortable);
  EXPECT_EQ(end(p, true, old_end).error_code, error_code::none);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0"));
  p.sequence = 1;
  EXPECT_EQ(write(p, 0, "late", old_produce), error_code::transaction_abortable) << "nobody would end it";
  EXPECT_EQ(add(p, 0), error_code::none);
  EXPECT_EQ(write(p, 0, "c", old_produce), error_code::none);
}

TEST_F(transactions, of_producers_that_speak_two_protocols_are_ended_all_the_same) {
  auto p = init();
  EXPECT_EQ(write(p, 0, "a"), error_code::none);
  EXPECT_EQ(end(p, true, old_end).error_code, error_code::none);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0"));
  p.sequence = 1;
  EXPECT_EQ(write(p, 0, "b"), error_code::none);
  EXPECT_EQ(end(p, false, old_end).error_code, error_code::none);
  p.sequence = 2;
  EXPECT_EQ(write(p, 0, "c"), error_code::none);
  p = next(p, true);
  // The epoch has risen by now, and stays from here on.
  EXPECT_EQ(write(p, 0, "d"), error_code::none);
  EXPECT_EQ(end(p, true, old_end).error_code, error_code::none);
  EXPECT_THAT(read_committed(0),
              ElementsAre("0:a0", "2:b0", "4:c0", "6:d0", "aborted " + std::to_string(p.id.value()) + "@2"));
}

TEST_F(transactions, without_an_id_the_whole_request_is_refused) {
  const auto p = init();
  EXPECT_EQ(write(p, 0, "a", produce_version, std::nullopt), error_code::transactional_id_authorization_failed);
  EXPECT_THAT(read_all(b, "t", 0), IsEmpty());
}

TEST_F(transactions, a_new_producer_ends_that_of_the_one_before_it) {
  const auto old = init();
  EXPECT_EQ(write(old, 0, "a"), error_code::none);
  protocol::init_producer_id_request asked;
  asked.transactional_id = "tx";
  asked.transaction_timeout_ms = 60'000;
  EXPECT_EQ(b.call<protocol::init_producer_id_response>(4, asked).error_code, error_code::concurrent_transactions);
  const auto p = init();
  EXPECT_EQ(p.id, old.id);
  EXPECT_EQ(write(old, 0, "b"), error_code::invalid_producer_epoch);
  EXPECT_EQ(write(p, 0, "c"), error_code::none);
  next(p, true);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0", "2:c0", "aborted " + std::to_string(p.id.value()) + "@0"));
}

TEST_F(transactions, commit_offsets_with_their_records) {
  auto p = init();
  const auto commit_offset = [&](std::int64_t value) {
    protocol::txn_offset_commit_request asked;
    asked.transactional_id = "tx";
    asked.group_id = "g";
    asked.producer_id = p.id;
    asked.producer_epoch = p.epoch;
    auto& t = asked.topics.emplace_back();
    t.name = "t";
    t.partitions.emplace_back().committed_offset = offset{value};
    return b.call<protocol::txn_offset_commit_response>(5, asked).topics.at(0).partitions.at(0).error_code;
  };
  const auto fetch_offset = [&](bool stable) {
    protocol::offset_fetch_request asked;
    asked.group_id = "g";
    asked.require_stable = stable;
    auto& t = asked.topics.emplace().emplace_back();
    t.name = "t";
    t.partition_indexes = {partition_id{0}};
    const auto answer = b.call<protocol::offset_fetch_response>(7, asked);
    const auto& row = answer.topics.at(0).partitions.at(0);
    return std::pair(row.error_code, row.committed_offset.value());
  };
  EXPECT_EQ(commit_offset(5), error_code::none);
  EXPECT_EQ(fetch_offset(true), std::pair(error_code::unstable_offset_commit, std::int64_t{-1}));
  EXPECT_EQ(fetch_offset(false), std::pair(error_code::none, std::int64_t{-1}));
  p = next(p, true);
  EXPECT_EQ(fetch_offset(true), std::pair(error_code::none, std::int64_t{5}));
  EXPECT_EQ(commit_offset(7), error_code::none);
  next(p, false);
  EXPECT_EQ(fetch_offset(true), std::pair(error_code::none, std::int64_t{5}));
}

TEST_F(transactions, a_marker_that_comes_again_does_not_end_the_next_one) {
  auto p = init();
  EXPECT_EQ(write(p, 0, "a"), error_code::none);
  p = next(p, true);
  EXPECT_EQ(write(p, 0, "b"), error_code::none);
  protocol::write_txn_markers_request again;
  auto& m = again.markers.emplace_back();
  m.producer_id = p.id;
  m.producer_epoch = p.epoch;
  m.transaction_result = true;
  m.transaction_version = 2;
  auto& t = m.topics.emplace_back();
  t.name = "t";
  t.partition_indexes = {partition_id{0}};
  const auto answer = b.call<protocol::write_txn_markers_response>(2, again);
  EXPECT_EQ(answer.markers.at(0).topics.at(0).partitions.at(0).error_code, error_code::invalid_producer_epoch);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0"));
  next(p, true);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0", "2:b0"));
}

TEST_F(transactions, that_were_decided_when_the_node_died_are_ended_when_it_is_back) {
  const auto p = init();
  EXPECT_EQ(write(p, 0, "a"), error_code::none);
  EXPECT_EQ(write(p, 1, "b"), error_code::none);
  b.stop_shard(1);  // where one of them has its leader: nobody writes its marker
  protocol::end_txn_request asked;
  asked.transactional_id = "tx";
  asked.producer_id = p.id;
  asked.producer_epoch = p.epoch;
  asked.committed = true;
  b.send(b.connection(), 5, asked);
  b.run();
  b.crash(crash_kind::process);
  b.start();
  b.run();
  b.advance(1000);
  EXPECT_THAT(read_committed(0), ElementsAre("0:a0"));
  EXPECT_THAT(read_committed(1), ElementsAre("0:b0"));
}

TEST_F(transactions, whose_partition_has_left_are_not_asked_about_for_ever) {
  auto job = std::make_unique<broker::append_job>();
  auto& item = job->items.emplace_back();
  item.topic_id = uuid{9, 9};  // nobody leads it
  item.partition = partition_id{0};
  auto records = make_batch(1, "a", 1000, from_producer(1, 0, 0, true));
  item.records = records;
  item.transaction = broker::transaction_part::unverified;
  item.verdict = protocol::error_code::none;  // the coordinator has just said so
  item.must_be_verified = true;
  broker::append_job_ptr back;
  job->done = [&back](broker::append_job_ptr done) { back = std::move(done); };
  b.state(0).partitions.append(std::move(job));
  b.run();
  ASSERT_NE(back, nullptr);
  EXPECT_NE(back->items[0].error, error_code::none);
  EXPECT_FALSE(back->items[0].must_be_verified);
}

TEST_F(transactions, of_very_many_partitions_are_ended_in_each) {
  constexpr std::int32_t count = 2'500;
  ASSERT_EQ(create_topic(b, "wide", count), error_code::none);
  const auto p = init();
  protocol::add_partitions_to_txn_request asked;
  asked.v3_and_below_transactional_id = "tx";
  asked.v3_and_below_producer_id = p.id.value();
  asked.v3_and_below_producer_epoch = p.epoch.value();
  auto& t = asked.v3_and_below_topics.emplace_back();
  t.name = "wide";
  protocol::list_offsets_request ends;
  ends.replica_id = broker_id{-1};
  auto& latest = ends.topics.emplace_back();
  latest.name = "wide";
  for (std::int32_t i = 0; i < count; ++i) {
    t.partitions.emplace_back(i);
    auto& partition = latest.partitions.emplace_back();
    partition.partition_index = partition_id{i};
    partition.timestamp = -1;
  }
  EXPECT_EQ(b.call<protocol::add_partitions_to_txn_response>(3, asked).results_by_topic_v3_and_below.size(), 1U);
  EXPECT_EQ(end(p, true, old_end).error_code, error_code::none);
  b.advance(100);
  const auto told = b.call<protocol::list_offsets_response>(7, ends);
  ASSERT_EQ(told.topics.at(0).partitions.size(), static_cast<std::size_t>(count));
  for (const auto& partition : told.topics[0].partitions) {
    EXPECT_EQ(partition.offset.value(), 1) << "the marker of partition " << partition.partition_index.value();
  }
  EXPECT_EQ(write(init(), 0, "next"), error_code::none) << "nothing of it is left";
}

TEST_F(transactions, are_listed_and_described) {
  const auto p = init();
  init("other");
  EXPECT_EQ(write(p, 1, "a"), error_code::none);
  protocol::list_transactions_request list;
  list.state_filters = {"Ongoing", "Strange"};
  const auto listed = b.call<protocol::list_transactions_response>(1, list);
  EXPECT_THAT(listed.unknown_state_filters, ElementsAre("Strange"));
  ASSERT_EQ(listed.transaction_states.size(), 1U);
  EXPECT_EQ(listed.transaction_states[0].transactional_id, "tx");
  list.state_filters.clear();
  list.transactional_id_pattern = "oth.*";
  EXPECT_EQ(b.call<protocol::list_transactions_response>(2, list).transaction_states.size(), 1U);
  list.transactional_id_pattern = "(";
  EXPECT_EQ(b.call<protocol::list_transactions_response>(2, list).error_code, error_code::invalid_regular_expression);

  protocol::describe_transactions_request describe;
  describe.transactional_ids = {"tx", "nobody"};
  const auto described = b.call<protocol::describe_transactions_response>(0, describe);
  ASSERT_EQ(described.transaction_states.size(), 2U);
  EXPECT_EQ(described.transaction_states[0].transaction_state, "Ongoing");
  EXPECT_EQ(described.transaction_states[0].producer_id, p.id);
  EXPECT_EQ(described.transaction_states[0].topics.at(0).partitions, std::vector{partition_id{1}});
  EXPECT_EQ(described.transaction_states[1].error_code, error_code::transactional_id_not_found);
}

}  // namespace
}  // namespace jackdaw::testing
