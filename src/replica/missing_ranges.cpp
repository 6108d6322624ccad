#include "jackdaw/replica/missing_ranges.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace jackdaw::replica {

void missing_ranges::add(const missing_range& range) {
  std::erase_if(ranges_, [&range](const missing_range& other) {
    return other.why == range.why && (range.why != cause::corrupt || other.first == range.first);
  });
  const auto key = [](const missing_range& one) { return std::pair(one.first, one.why); };
  ranges_.insert(std::ranges::upper_bound(ranges_, key(range), {}, key), range);
}

void missing_ranges::resolve(cause why) {
  std::erase_if(ranges_, [why](const missing_range& range) { return range.why == why; });
}

// The next scan finds the rest of a corrupt range again.
void missing_ranges::truncate(offset end) {
  std::erase_if(ranges_, [end](const missing_range& range) {
    if (range.why == cause::discarded) return false;
    return range.why == cause::refetch ? range.first >= end : range.end > end;
  });
}

std::vector<missing_range> missing_ranges::all(cause why) const {
  std::vector<missing_range> found;
  std::ranges::copy_if(ranges_, std::back_inserter(found), [why](const auto& range) { return range.why == why; });
  return found;
}

std::optional<missing_range> missing_ranges::first(cause why) const noexcept {
  const auto found = std::ranges::find(ranges_, why, &missing_range::why);
  return found != ranges_.end() ? std::optional(*found) : std::nullopt;
}

bool missing_ranges::contains(cause why, offset at) const noexcept {
  return std::ranges::any_of(ranges_, [=](const auto& range) { return range.why == why && range.contains(at); });
}

}  // namespace jackdaw::replica
