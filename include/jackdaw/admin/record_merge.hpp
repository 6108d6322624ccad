// Merges the pages of several scans by timestamp, and holds at most one page of each. Pure.
#pragma once

#include <deque>
#include <set>

#include "jackdaw/admin/records.hpp"

namespace jackdaw::admin {

// The records of one scan keep their order. Among equal timestamps, the scan with the lower index comes first.
class record_merge {
 public:
  struct entry {
    std::size_t scan = 0;
    formatted_record record;
  };

  record_merge(std::size_t scan_count, record_order order);

  // The scan whose next page is needed before pop() can continue. Nothing once all scans are complete.
  std::optional<std::size_t> next_scan() const;
  // Adds a page of next_scan().
  void add_page(std::vector<formatted_record> records, bool has_more);
  // Nothing if a page is needed, or if no records are left.
  std::optional<entry> pop();

 private:
  struct scan_buffer {
    std::deque<formatted_record> records;
    bool has_more = true;
  };

  void enqueue(std::size_t scan);

  record_order order_;
  std::vector<scan_buffer> scans_;
  std::deque<std::size_t> waiting_;                       // scans without records that have more pages
  std::set<std::pair<std::int64_t, std::size_t>> heads_;  // the rank of each scan's first record, and the scan
};

}  // namespace jackdaw::admin
