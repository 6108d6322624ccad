// With transaction protocol 1, a WriteTxnMarkers request that arrives late must not end the next transaction.
#include <gmock/gmock.h>

#include "entry/shard_state.hpp"
#include "handlers/transactions/marker_queue.hpp"
#include "handlers/transactions/marker_tag.hpp"
#include "handlers/transactions/operator_marker.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "member/cluster_member.hpp"
#include "partitions/requests/marker_batch.hpp"
#include "partitions/requests/verification_queue.hpp"
#include "transaction_fixture.hpp"

namespace jackdaw::testing {
namespace {

using broker::marker_queue;
using broker::marker_tag;

class late_markers : public transactions {
 protected:
  const metadata::image& image() { return *b.state(0).metadata->committed(); }
  marker_tag current_tag(std::int64_t attempt) {
    const auto& topic = *image().find_topic("t");
    return {{b.state(0).metadata->raft()->term(), attempt},
            {{topic.id(), topic.partition(partition_id{0}).leader_epoch}}};
  }
  error_code send_commit(const producer& p, const marker_tag& tag) {
    protocol::write_txn_markers_request asked;
    auto& m = asked.markers.emplace_back();
    m.producer_id = p.id;
    m.producer_epoch = p.epoch;
    m.transaction_result = true;
    m.coordinator_epoch = static_cast<std::int32_t>(tag.attempt.term.value());
    auto& t = m.topics.emplace_back();
    t.name = "t";
    t.partition_indexes = {partition_id{0}};
    const auto encoded = tag.encode();
    asked.unknown_tags.add({marker_tag::number, encoded});
    const auto response = b.call<protocol::write_txn_markers_response>(2, asked);
    return response.markers.at(0).topics.at(0).partitions.at(0).error_code;
  }
  void write_one(producer& p, const std::string& value) {
    ASSERT_EQ(add(p, 0), error_code::none);
    ASSERT_EQ(write(p, 0, value, old_produce), error_code::none);
    ++p.sequence;
  }
  coordinator::marker_order order(int number, std::int32_t partition) {
    return {.transactional_id = std::to_string(number),
            .id = producer_id{number},
            .epoch = producer_epoch{0},
            .partitions = {{"t", image().find_topic("t")->id(), partition_id{partition}}}};
  }
};

TEST_F(late_markers, do_not_end_the_next_transaction) {
  auto p = init();
  write_one(p, "a");
  ASSERT_EQ(end(p, true, old_end).error_code, error_code::none);
  write_one(p, "b");

  EXPECT_EQ(send_commit(p, current_tag(-1)), error_code::fenced_leader_epoch);
  auto earlier_term = current_tag(100);
  earlier_term.attempt.term = raft_term{earlier_term.attempt.term.value() - 1};
  EXPECT_EQ(send_commit(p, earlier_term), error_code::fenced_leader_epoch);
  auto earlier_leader = current_tag(0);
  earlier_leader.partitions[0].epoch = leader_epoch{earlier_leader.partitions[0].epoch.value() - 1};
  EXPECT_EQ(send_commit(p, earlier_leader), error_code::fenced_leader_epoch);
  auto earlier_topic = current_tag(0);
  ++earlier_topic.partitions[0].topic_id.low;
  EXPECT_EQ(send_commit(p, earlier_topic), error_code::unknown_topic_id);
  auto truncated = current_tag(0);
  truncated.partitions.clear();
  EXPECT_EQ(send_commit(p, truncated), error_code::invalid_request);
  EXPECT_THAT(read_committed(0), ::testing::ElementsAre("0:a0"));

  ASSERT_EQ(end(p, false, old_end).error_code, error_code::none);
  EXPECT_THAT(read_committed(0), ::testing::Contains("aborted " + std::to_string(p.id.value()) + "@2"));
}

TEST(operator_markers, contradict_a_prepared_outcome_only_after_a_quorum_recovery) {
  using enum broker::operator_marker_action;
  for (const bool commits : {false, true}) {
    const auto* same = commits ? "PrepareCommit" : "PrepareAbort";
    const auto* opposite = commits ? "PrepareAbort" : "PrepareCommit";
    EXPECT_EQ(broker::decide_operator_marker(same, commits, false), append);
    EXPECT_EQ(broker::decide_operator_marker(opposite, commits, false), reject);
    EXPECT_EQ(broker::decide_operator_marker(opposite, commits, true), append);
    EXPECT_EQ(broker::decide_operator_marker("Ongoing", commits, true), commits ? reject : abort_transaction);
  }
}

TEST_F(late_markers, invalidate_a_verification_in_flight) {
  const auto batch = broker::marker_batch({producer_id{7}, producer_epoch{0}, 0, false}, timestamp_ms{0});
  broker::append_item item;
  item.records = {batch->data(), batch->size()};
  broker::verification_queue queue;
  queue.begin(item, leader_epoch{3});
  EXPECT_TRUE(queue.is_current(item, leader_epoch{3}));
  EXPECT_FALSE(queue.is_current(item, leader_epoch{5})) << "another leader may have appended a marker";
  queue.marker_appended(item);
  EXPECT_FALSE(queue.is_current(item, leader_epoch{3}));
}

TEST_F(late_markers, for_a_failing_partition_are_retried_a_few_at_a_time) {
  constexpr int count = 100'000;
  marker_queue queue;
  const auto send_all = [&](bool is_written) {
    std::size_t sent = 0;
    while (queue.has_ready()) {
      for (const auto& [leader, markers] : queue.take(image())) {
        EXPECT_LE(markers.size(), marker_queue::markers_per_turn);
        for (const auto& m : markers) queue.finish(leader, m, is_written || m.partition.partition == partition_id{1});
        sent += markers.size();
      }
    }
    return sent;
  };
  for (int i = 0; i < count; ++i) queue.add(order(i, 0));
  queue.add(order(0, 0));
  send_all(false);
  queue.retry_some();
  EXPECT_THAT(send_all(false), ::testing::AllOf(::testing::Gt(0U), ::testing::Lt(100U)));
  queue.add(order(count, 1));
  send_all(false);
  EXPECT_EQ(queue.take_completed().size(), 1U) << "other partitions do not wait";
  for (int i = 0; i < 200 && queue.has_delayed(); ++i, send_all(true)) queue.retry_some();
  EXPECT_EQ(queue.take_completed().size(), std::size_t{count});
  EXPECT_FALSE(queue.has_delayed());
}

}  // namespace
}  // namespace jackdaw::testing
