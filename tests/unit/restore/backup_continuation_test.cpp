#include "jackdaw/restore/backup_continuation.hpp"

#include <gtest/gtest.h>

#include "jackdaw/tier/backup.hpp"
#include "support/memory_store.hpp"

namespace jackdaw::restore {
namespace {

struct lost_partition : ::testing::Test {
  jackdaw::testing::memory_store store;
  tier::log_location where{{"root"}, uuid{1, 2}, {}, partition_id{0}};
  std::string chain = tier::next_chain_name(leader_epoch{1}, "", 7);
  offset log_start{0};
  leader_epoch previous_epoch;
  offset high_watermark{0};
  leader_epoch committed_epoch;

  lost_partition() { EXPECT_TRUE(tier::store_marker(store, "root")); }

  void back_up(std::int64_t base, std::int64_t end, std::int32_t epoch, std::int64_t cleaned_to = 0) {
    auto target = where;
    target.backup_chain = chain;
    tier::segment_index index;
    index.range = {.base = offset{base},
                   .end = offset{end},
                   .root = where.own_root(),
                   .upload_epoch = leader_epoch{epoch},
                   .last_epoch = leader_epoch{epoch},
                   .size_bytes = 1};
    index.chunks = {{offset{end}, 0, 1}};
    index.log_start = log_start;
    index.previous_epoch = std::exchange(previous_epoch, leader_epoch{epoch});
    index.cleaned_to = offset{cleaned_to};
    store.objects[tier::key_of(target, index.range, tier::object_kind::log)].resize(1);
    EXPECT_TRUE(tier::store_index(store, target, index, {}));
  }
  std::string decide(std::int64_t start, std::int64_t end, std::int32_t last_epoch, std::int32_t elected_in = 9) {
    const auto found = find_backup_continuation(store, where,
                                                {offset{start}, offset{end}, leader_epoch{last_epoch},
                                                 leader_epoch{elected_in}, high_watermark, committed_epoch});
    if (!found) return "error";
    if (!*found) return "nothing";
    const auto& plan = (*found)->plan;
    return ((*found)->restarts_log ? "restart " : "append ") + std::to_string(plan.start.value()) + '-' +
           std::to_string(plan.end.value());
  }
};

TEST_F(lost_partition, loads_only_a_backup_that_is_ahead) {
  EXPECT_EQ(decide(0, 0, -1), "nothing");
  back_up(0, 10, 1);
  back_up(10, 20, 3);
  EXPECT_EQ(decide(0, 0, -1), "append 0-20");
  EXPECT_EQ(decide(2, 5, 1), "append 2-20");
  EXPECT_EQ(decide(0, 20, 3), "nothing");
  EXPECT_EQ(decide(0, 5, 4), "nothing");
  EXPECT_EQ(decide(25, 25, -1), "nothing");
  EXPECT_EQ(decide(0, 0, -1, 3), "nothing");
}

TEST_F(lost_partition, replaces_a_diverged_log) {
  back_up(0, 10, 1);
  back_up(10, 20, 3);
  EXPECT_EQ(decide(0, 15, 1), "restart 0-20");
  EXPECT_EQ(decide(4, 30, 2), "restart 4-20");
}

TEST_F(lost_partition, replaces_no_committed_records_with_another_history) {
  back_up(0, 10, 1);
  back_up(10, 20, 3);
  committed_epoch = leader_epoch{1};
  high_watermark = offset{10};
  EXPECT_EQ(decide(0, 15, 1), "restart 0-20");
  high_watermark = offset{11};
  EXPECT_EQ(decide(0, 15, 1), "nothing");
  high_watermark = offset{30};
  EXPECT_EQ(decide(0, 30, 1), "nothing");
}

TEST_F(lost_partition, replaces_a_prefix_that_may_have_missed_a_tombstone) {
  back_up(0, 20, 1, 20);
  back_up(20, 30, 1, 20);
  EXPECT_EQ(decide(0, 19, 1), "restart 0-30");
  EXPECT_EQ(decide(0, 20, 1), "append 0-30");
}

TEST_F(lost_partition, starts_at_the_log_start_offset_of_the_backup) {
  log_start = offset{15};
  back_up(10, 20, 1);
  EXPECT_EQ(decide(0, 0, -1), "restart 15-20");
}

TEST_F(lost_partition, ignores_a_chain_that_an_earlier_leader_skipped) {
  back_up(0, 10, 1);
  EXPECT_TRUE(tier::put_bytes(store, tier::keep_mark_key(where, chain), {}));
  EXPECT_EQ(decide(0, 0, -1), "nothing");
}

TEST_F(lost_partition, fails_in_a_store_without_the_marker) {
  store.objects.clear();
  EXPECT_EQ(decide(0, 0, -1), "error");
}

}  // namespace
}  // namespace jackdaw::restore
