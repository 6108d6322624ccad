#include "jackdaw/tier/reconciliation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace jackdaw::tier {
namespace {

// Leader epoch 6 uploaded the offsets below 100, the last of which was written in epoch 3.
struct reconciliation : ::testing::Test {
  metadata::remote_log remote{
      .start = offset{0},
      .end = offset{100},
      .deleted_to = offset{0},
      .ranges = {
          {.base = offset{0}, .end = offset{100}, .upload_epoch = leader_epoch{6}, .last_epoch = leader_epoch{3}}}};

  log_relation relation(std::initializer_list<std::pair<int, int>> starts, std::int64_t end) const {
    log::leader_epochs epochs;
    for (const auto& [epoch, start] : starts) epochs.assign(leader_epoch{epoch}, offset{start});
    return relation_to(remote, epochs, offset{end});
  }
  static log::producer_description open_since(std::int64_t id, std::int64_t start) {
    return {.id = producer_id{id}, .epoch = producer_epoch{0}, .transaction_start = offset{start}};
  }
};

TEST_F(reconciliation, compares_the_end_and_the_epoch_of_the_last_tiered_offset) {
  EXPECT_EQ(relation({{3, 0}}, 100), log_relation::continues);
  EXPECT_EQ(relation({{3, 0}, {4, 100}}, 120), log_relation::continues);
  EXPECT_EQ(relation({{3, 0}}, 99), log_relation::behind);
  EXPECT_EQ(relation({{2, 0}}, 120), log_relation::diverged);
  EXPECT_EQ(relation({{2, 110}}, 120), log_relation::diverged);
  EXPECT_EQ(relation({{3, 0}, {4, 99}}, 120), log_relation::diverged);
}

TEST_F(reconciliation, deleted_records_and_compaction_gaps_are_no_divergence) {
  EXPECT_EQ(relation({{4, 110}}, 120), log_relation::continues);
  EXPECT_EQ(relation({{2, 0}, {3, 105}}, 120), log_relation::continues);
  EXPECT_EQ(relation({{2, 0}, {6, 105}}, 120), log_relation::continues);
}

TEST_F(reconciliation, expired_remote_log_still_reserves_its_offsets) {
  remote.start = remote.end;
  remote.ranges.clear();
  EXPECT_EQ(relation({}, 0), log_relation::behind);
  EXPECT_EQ(relation({{2, 0}}, 100), log_relation::continues);
  EXPECT_FALSE(lacks_marker(remote, open_since(1, 50)));
}

TEST_F(reconciliation, only_uploaded_transactions_lack_a_marker) {
  EXPECT_TRUE(lacks_marker(remote, open_since(1, 99)));
  EXPECT_FALSE(lacks_marker(remote, open_since(1, 100)));
  EXPECT_FALSE(lacks_marker(remote, open_since(1, -1)));
}

TEST_F(reconciliation, earlier_abort_of_the_same_producer_does_not_decide) {
  const std::vector stored{open_since(1, 90), open_since(2, 91), open_since(3, -1)};
  const std::vector<log::aborted_transaction> aborted{{producer_id{1}, offset{10}, offset{20}, offset{21}},
                                                      {producer_id{2}, offset{91}, offset{100}, offset{90}}};
  EXPECT_THAT(
      outcomes_at(remote.end, stored, aborted),
      ::testing::ElementsAre(transaction_outcome{producer_id{1}, true}, transaction_outcome{producer_id{2}, false}));
}

}  // namespace
}  // namespace jackdaw::tier
