#include "records/scan_cursor.hpp"

#include <gtest/gtest.h>

#include "jackdaw/admin/failure.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::string_view released_cursor = "4L6g3nShT-eMCtK--X86sw.1.1.-1.-1.0.0.1.2.a.10.-5.0.0.0.0_";

TEST(scan_cursor_format, is_unchanged_since_0_2_0) {
  auto cursor = decode_cursor(released_cursor);
  ASSERT_EQ(cursor.partitions.size(), 1U);
  EXPECT_EQ(cursor.partitions[0].id, partition_id{2});
  EXPECT_EQ(cursor.partitions[0].low, offset{10});
  EXPECT_EQ(cursor.partitions[0].high, offset{46});
  EXPECT_FALSE(cursor.now_ms);
  EXPECT_EQ(encode_cursor(cursor), released_cursor);
  cursor.now_ms = 7;
  EXPECT_EQ(decode_cursor(encode_cursor(cursor)).now_ms, 7);
}

TEST(scan_cursor_format, rejects_every_truncation) {
  for (std::size_t size = 0; size < released_cursor.size(); ++size)
    EXPECT_THROW(decode_cursor(released_cursor.substr(0, size)), failure) << size;
}

}  // namespace
}  // namespace jackdaw::admin
