#include "jackdaw/link/common_prefix.hpp"

#include <gtest/gtest.h>

namespace jackdaw::link::common_prefix_test {
namespace {

// The mirror ends at 100, and the source's log starts at 10. Returns -1 if they do not diverge.
std::int64_t search(std::int64_t source_end, std::int64_t common_end, tail_match rest, bool is_suspect = false) {
  common_prefix_search it({offset{10}, no_offset, offset{source_end}}, offset{100}, is_suspect);
  while (const auto at = it.next()) it.observe(at->value() < common_end ? tail_match::same : rest);
  return it.diverges_at().value_or(no_offset).value();
}

TEST(common_prefix, ends_at_the_first_replaced_or_lost_record) {
  for (std::int64_t end = 10; end < 100; ++end) {
    EXPECT_EQ(search(200, end, tail_match::different), end);
    EXPECT_EQ(search(end, end, tail_match::different), end);
  }
  EXPECT_EQ(search(200, 0, tail_match::different), 10);
  EXPECT_EQ(search(200, 100, tail_match::different, true), -1);
}

TEST(common_prefix, excludes_batches_that_cannot_be_compared_only_after_a_truncation) {
  EXPECT_EQ(search(200, 40, tail_match::unknown), -1);
  EXPECT_EQ(search(200, 40, tail_match::unknown, true), 40);
  EXPECT_EQ(search(90, 40, tail_match::unknown), 40);
}

}  // namespace
}  // namespace jackdaw::link::common_prefix_test
