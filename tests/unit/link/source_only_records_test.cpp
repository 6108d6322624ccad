#include "jackdaw/link/source_only_records.hpp"

#include <gtest/gtest.h>

namespace jackdaw::link {
namespace {

promoted_partition promoted_at(std::int64_t copied, std::int64_t source_start, std::int64_t source_end) {
  return {{.start = offset{source_start}, .end = offset{source_end}}, offset{copied}};
}

TEST(source_only_records, lists_the_ranges_that_still_exist) {
  const std::vector partitions{promoted_at(10, 0, 10), promoted_at(10, 0, 15), promoted_at(10, 12, 15),
                               promoted_at(10, 15, 15), promoted_at(-1, 0, 0)};
  const auto found = source_only_records("orders", partitions);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].kind, omission_kind::source_only);
  EXPECT_NE(found[0].reason.find("(partition 1: 10 to 14, partition 2: 12 to 14)"), std::string::npos);
}

TEST(source_only_records, are_unknown_without_both_ends_or_after_a_truncation) {
  for (const auto& partition : {promoted_at(10, -1, -1), promoted_at(-1, 0, 10), promoted_at(10, 0, 5)}) {
    const auto found = source_only_records("orders", std::span(&partition, 1));
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].kind, omission_kind::unchecked);
  }
}

TEST(source_only_records, end_at_promotion_tells_unknown_from_later_partitions) {
  metadata::mirror_topic mirror;
  EXPECT_EQ(end_at_promotion(mirror, partition_id{0}), no_offset);
  mirror.checkpoints = {{}, {offset{7}, timestamp_ms{1}}};
  EXPECT_EQ(end_at_promotion(mirror, partition_id{0}), no_offset);
  EXPECT_EQ(end_at_promotion(mirror, partition_id{1}), offset{7});
  EXPECT_EQ(end_at_promotion(mirror, partition_id{2}), offset{0});
}

}  // namespace
}  // namespace jackdaw::link
