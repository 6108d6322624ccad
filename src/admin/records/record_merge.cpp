#include "jackdaw/admin/record_merge.hpp"

#include <iterator>

namespace jackdaw::admin {

record_merge::record_merge(std::size_t scan_count, record_order order) : order_(order), scans_(scan_count) {
  for (std::size_t scan = 0; scan < scan_count; ++scan) enqueue(scan);
}

std::optional<std::size_t> record_merge::next_scan() const {
  return waiting_.empty() ? std::nullopt : std::optional(waiting_.front());
}

void record_merge::add_page(std::vector<formatted_record> records, bool has_more) {
  const auto scan = waiting_.front();
  waiting_.pop_front();
  scans_[scan].records.assign(std::make_move_iterator(records.begin()), std::make_move_iterator(records.end()));
  scans_[scan].has_more = has_more;
  enqueue(scan);
}

std::optional<record_merge::entry> record_merge::pop() {
  if (!waiting_.empty() || heads_.empty()) return std::nullopt;
  const auto scan = heads_.begin()->second;
  heads_.erase(heads_.begin());
  entry first{scan, std::move(scans_[scan].records.front())};
  scans_[scan].records.pop_front();
  enqueue(scan);
  return first;
}

// Scans take turns, so that each fixes its end offsets early, even if another one finds nothing for a long time.
void record_merge::enqueue(std::size_t scan) {
  const auto& buffered = scans_[scan];
  if (!buffered.records.empty()) {
    const auto time = buffered.records.front().timestamp;
    heads_.emplace(order_ == record_order::oldest_first ? time : ~time, scan);
  } else if (buffered.has_more) {
    waiting_.push_back(scan);
  }
}

}  // namespace jackdaw::admin
