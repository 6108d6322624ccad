#include "jackdaw/link/skipped_records.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::link {

std::vector<omission> skipped_records(std::string_view topic, const metadata::mirror_topic& mirror) {
  const auto total = mirror.skipped_offsets();
  if (total == 0) return {};
  const auto last = std::ranges::max_element(
      mirror.skips, {}, [](const metadata::mirror_skips& s) { return s.offsets > 0 ? s.at.value : INT64_MIN; });
  return {{omission_kind::records, std::string(topic),
           fmt::format("the source deleted {} offset(s) before they were copied, most recently {} to {} of partition "
                       "{}; if consumers need such records, raise the source's retention or the link's bandwidth",
                       total, last->first.value(), last->end.value() - 1, last - mirror.skips.begin())}};
}

metadata::mirror_skips with_skip(metadata::mirror_skips before, offset first, offset end, timestamp_ms now) {
  if (!before.is_recorded()) return {end - first, first, end, now};
  const auto overlap = std::min(end, before.end) - std::max(first, before.first);
  const auto added = (end - first) - std::max<std::int64_t>(overlap, 0);
  if (added == 0) return before;
  const auto total = before.offsets + std::min(added, INT64_MAX - before.offsets);
  if (overlap < 0) return {total, first, end, now};
  return {total, std::min(first, before.first), std::max(end, before.end), now};
}

}  // namespace jackdaw::link
