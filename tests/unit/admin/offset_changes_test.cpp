#include "jackdaw/admin/offset_changes.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

offset_change orders_change(int partition, std::optional<offset> from, std::optional<offset> to) {
  return {"orders", partition_id{partition}, from, to};
}

committed_offsets orders_offset(int partition, offset at) { return {{{"orders", partition_id{partition}}, at}}; }

TEST(offset_changes, writes_only_the_offsets_that_differ) {
  const std::vector changes{orders_change(0, offset{5}, offset{5}), orders_change(1, {}, offset{0})};
  EXPECT_EQ(verify_offset_changes(changes, orders_offset(0, offset{5})), orders_offset(1, offset{0}));
}

TEST(offset_changes, rejects_an_offset_that_moved_appeared_or_expired) {
  const auto current = orders_offset(0, offset{0});
  EXPECT_THROW(verify_offset_changes({orders_change(0, offset{4}, offset{9})}, current), offsets_moved);
  EXPECT_THROW(verify_offset_changes({orders_change(0, {}, offset{9})}, current), offsets_moved);
  EXPECT_THROW(verify_offset_changes({orders_change(1, offset{0}, offset{9})}, current), offsets_moved);
}

TEST(offset_changes, rejects_a_duplicate_partition) {
  EXPECT_THROW(verify_offset_changes({orders_change(0, {}, {}), orders_change(0, {}, offset{2})}, {}), failure);
}

TEST(offset_changes, undo_removes_an_offset_that_did_not_exist) {
  const offset_change_result applied{{orders_change(0, {}, offset{3})}, {}};
  EXPECT_EQ(verify_offset_changes(applied.undo(), orders_offset(0, offset{3})), orders_offset(0, no_offset));
}

}  // namespace
}  // namespace jackdaw::admin
