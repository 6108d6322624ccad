#include "jackdaw/admin/record_merge.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

using timestamp_pages = std::deque<std::vector<std::int64_t>>;
using merged_timestamps = std::vector<std::pair<std::size_t, std::int64_t>>;

merged_timestamps merge_timestamps(std::vector<timestamp_pages> scans, record_order order) {
  record_merge merge(scans.size(), order);
  merged_timestamps out;
  while (const auto next = merge.next_scan()) {
    auto& pages = scans[*next];
    std::vector<formatted_record> records;
    for (const auto time : pages.front()) records.push_back({partition_id{0}, offset{0}, time});
    pages.pop_front();
    merge.add_page(std::move(records), !pages.empty());
    while (const auto first = merge.pop()) out.emplace_back(first->scan, first->record.timestamp);
  }
  return out;
}

TEST(record_merge, waits_for_a_scan_whose_pages_are_empty) {
  EXPECT_EQ(merge_timestamps({{{2, 4}, {5}}, {{}, {}, {1, 4}}, timestamp_pages(1)}, record_order::oldest_first),
            (merged_timestamps{{1, 1}, {0, 2}, {0, 4}, {1, 4}, {0, 5}}));
}

TEST(record_merge, merges_newest_first) {
  EXPECT_EQ(merge_timestamps({{{5, 2}}, {{9, 3}}}, record_order::newest_first),
            (merged_timestamps{{1, 9}, {0, 5}, {1, 3}, {0, 2}}));
}

TEST(record_merge, keeps_the_order_within_a_scan) {
  EXPECT_EQ(merge_timestamps({{{5, 1}}, {{3, 6}}}, record_order::oldest_first),
            (merged_timestamps{{1, 3}, {0, 5}, {0, 1}, {1, 6}}));
}

TEST(record_merge, requests_a_page_only_for_a_drained_scan) {
  record_merge merge(2, record_order::oldest_first);
  merge.add_page({{partition_id{0}, offset{0}, 9}}, true);
  merge.add_page({{partition_id{0}, offset{0}, 1}}, true);
  EXPECT_EQ(merge.next_scan(), std::nullopt);
  EXPECT_EQ(merge.pop().value().scan, 1U);
  EXPECT_EQ(merge.next_scan(), 1U);
  EXPECT_FALSE(merge.pop().has_value());
}

}  // namespace
}  // namespace jackdaw::admin
