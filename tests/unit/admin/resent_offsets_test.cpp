#include "records/resent_offsets.hpp"

#include <gmock/gmock.h>

namespace jackdaw::admin {
namespace {

resent_offsets::range resent_range(std::int64_t low, std::int64_t high) { return {offset{low}, offset{high}}; }

resent_offsets stored_and_loaded(resent_offsets resent) {
  const auto metadata = resent.fit_metadata();
  EXPECT_LE(metadata.size(), resent_metadata_bytes_max);
  return {resent.committed(), metadata};
}

TEST(resent_offsets, the_committed_offset_advances_when_the_gaps_are_resent) {
  resent_offsets resent(offset{2}, "metadata of another program");
  for (const auto range : {resent_range(7, 9), resent_range(4, 5), resent_range(8, 10)}) resent.add(range);
  resent = stored_and_loaded(resent);
  EXPECT_THAT(resent.remainder_of(resent_range(0, 12)),
              ::testing::ElementsAre(resent_range(2, 4), resent_range(5, 7), resent_range(10, 12)));
  resent.add(resent_range(2, 7));
  EXPECT_EQ(resent.committed(), offset{10});
  EXPECT_EQ(resent.fit_metadata(), "");
}

TEST(resent_offsets, ranges_that_do_not_fit_become_unknown) {
  resent_offsets resent;
  for (std::int64_t at = 1; at < 4000; at += 2) resent.add(resent_range(at, at + 1));
  resent = stored_and_loaded(resent);
  const auto unknown = resent.unknown().value();
  EXPECT_EQ(unknown.low, offset{1});
  for (const auto& range : resent.remainder_of({unknown.high, offset{4000}}))
    EXPECT_TRUE(range.low.value() % 2 == 0 && range.high == range.low + 1) << range.low.value();
  resent.add(resent_range(0, 4000));
  EXPECT_FALSE(resent.unknown());
}

}  // namespace
}  // namespace jackdaw::admin
