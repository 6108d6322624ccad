// What the markers in other partitions show about an open transaction after a quorum recovery.
#include "partitions/requests/transaction_outcome.hpp"

#include <gtest/gtest.h>

#include "partitions/requests/marker_ranges.hpp"

namespace jackdaw::broker {
namespace {

class transaction_outcome : public ::testing::Test {
 protected:
  using enum marker_evidence;

  static partition_key key(std::int32_t partition, std::uint64_t topic = 1) {
    return {{1, topic}, partition_id{partition}};
  }
  static log::logged_marker marker(std::int16_t epoch, std::int64_t time, std::optional<bool> commits,
                                   std::initializer_list<std::int32_t> partitions = {}) {
    log::logged_marker m{producer_epoch{epoch}, timestamp_ms{time}, commits};
    for (const auto p : partitions) add_marker_partition(m.partitions, key(p));
    return m;
  }

  undecided_transaction open{key(0), producer_epoch{5}, {marker(5, 100, true, {0})}};
};

TEST_F(transaction_outcome, a_marker_lists_32_partitions_in_8_bytes) {
  const auto listed = marker(5, 0, true, {0, 31, 32, 1000}).partitions;
  EXPECT_EQ(listed.size(), 24U);
  for (std::int32_t p = 0; p < 2000; ++p) {
    EXPECT_EQ(marker_lists(listed, key(p)), p == 0 || p == 31 || p == 32 || p == 1000) << p;
    EXPECT_FALSE(marker_lists(listed, key(p, 2)));
  }
}

TEST_F(transaction_outcome, the_next_epoch_identifies_the_transaction) {
  EXPECT_EQ(evidence_of(open, marker(6, 0, true)), committed);
  EXPECT_EQ(evidence_of(open, marker(6, 0, false)), aborted);
  EXPECT_EQ(evidence_of(open, marker(6, 0, std::nullopt)), ambiguous);
  EXPECT_EQ(evidence_of(open, marker(5, 200, true)), unrelated) << "the previous transaction";
  EXPECT_EQ(evidence_of(open, marker(7, 200, true)), unrelated);
}

TEST_F(transaction_outcome, a_commit_of_the_same_epoch_matches_if_this_partition_missed_it) {
  EXPECT_EQ(evidence_of(open, marker(5, 101, true, {0, 1})), committed);
  EXPECT_EQ(evidence_of(open, marker(5, 101, true, {1, 2})), unrelated);
  EXPECT_EQ(evidence_of(open, marker(5, 100, true, {0, 1})), unrelated);
  EXPECT_EQ(evidence_of(open, marker(5, 99, true, {0, 1})), unrelated);
  EXPECT_EQ(evidence_of(open, marker(5, 101, false)), unrelated);
  open.earlier = {marker(4, 200, true), true};
  EXPECT_EQ(evidence_of(open, marker(5, 101, true, {0, 1})), committed);
}

TEST_F(transaction_outcome, missing_markers_and_wrong_clocks_decide_nothing) {
  const auto commit = marker(5, 101, true, {0, 1});
  EXPECT_EQ(evidence_of(open, marker(5, 101, std::nullopt)), ambiguous);
  EXPECT_EQ(evidence_of(open, marker(5, 100, std::nullopt)), unrelated);
  auto tiered = open;
  tiered.earlier.last = marker(5, 100, std::nullopt);
  EXPECT_EQ(evidence_of(tiered, commit), ambiguous);
  EXPECT_EQ(evidence_of(tiered, marker(5, 101 + node_clock_skew_max_ms, true, {0, 1})), committed);
  EXPECT_EQ(evidence_of(tiered, marker(5, 100, true, {0, 1})), unrelated);
  EXPECT_EQ(evidence_of(tiered, marker(5, 99, true, {0, 1})), ambiguous);
  auto compacted = open;
  compacted.compacted_before = timestamp_ms{102};
  EXPECT_EQ(evidence_of(compacted, commit), ambiguous);
  open.latest_time = timestamp_ms{99};
  EXPECT_EQ(evidence_of(open, marker(5, 50, true, {0, 1})), ambiguous);
  open.earlier = {};
  EXPECT_EQ(evidence_of(open, commit), ambiguous);
}

TEST_F(transaction_outcome, a_protocol_1_commit_without_a_list_decides_nothing) {
  EXPECT_EQ(evidence_of(open, as_evidence(marker(5, 101, true))), ambiguous);
  EXPECT_EQ(evidence_of(open, as_evidence(marker(5, 99, true))), ambiguous) << "another leader's clock";
  EXPECT_EQ(evidence_of(open, as_evidence(marker(6, 101, true))), ambiguous) << "the next producer's transaction";
  EXPECT_EQ(evidence_of(open, as_evidence(marker(5, 99 - node_clock_skew_max_ms, true))), unrelated);
  EXPECT_EQ(evidence_of(open, as_evidence(marker(5, 101, true, {0}))), committed);
  auto protocol_2 = marker(6, 101, true);
  protocol_2.raises_epoch = true;
  EXPECT_EQ(evidence_of(open, as_evidence(protocol_2)), committed);
}

TEST_F(transaction_outcome, a_previous_marker_without_a_list_may_have_another_clocks_time) {
  open.earlier = {marker(5, 100, true)};
  EXPECT_EQ(evidence_of_commit(open, timestamp_ms{101}), ambiguous);
  EXPECT_EQ(evidence_of_commit(open, timestamp_ms{99}), ambiguous);
  EXPECT_EQ(evidence_of_commit(open, timestamp_ms{101 + node_clock_skew_max_ms}), committed);
}

TEST_F(transaction_outcome, a_later_transaction_does_not_decide_a_hanging_one) {
  EXPECT_EQ(evidence_of(open, marker(6, 200, true, {1})), unrelated);
  EXPECT_EQ(evidence_of(open, marker(6, 200, false, {1})), unrelated);
  auto range = marker(6, 200, true, {1000});
  range.partitions.emplace_back();
  EXPECT_EQ(evidence_of(open, range), ambiguous);
}

}  // namespace
}  // namespace jackdaw::broker
