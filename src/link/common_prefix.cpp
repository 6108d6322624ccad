#include "jackdaw/link/common_prefix.hpp"

#include <algorithm>

namespace jackdaw::link {

common_prefix_search::common_prefix_search(const source_offsets& source, offset mirror_end, bool is_suspect) noexcept
    : low_(source.start),
      high_(std::min(source.end, mirror_end)),
      has_diverged_(source.end < mirror_end),
      is_suspect_(is_suspect) {}

// The last batch comes first, because it decides most partitions.
std::optional<offset> common_prefix_search::next() const noexcept {
  if (low_ >= high_) return std::nullopt;
  return is_first_ ? high_ - 1 : low_ + (high_ - low_) / 2;
}

void common_prefix_search::observe(tail_match match) noexcept {
  const offset at = next().value_or(high_);
  is_first_ = false;
  // Without other evidence, a last batch that compaction has removed does not show a divergence.
  if (match == tail_match::same || (match == tail_match::unknown && !has_diverged_ && !is_suspect_)) {
    low_ = at + 1;
  } else {
    high_ = at;
    has_diverged_ = true;
  }
}

std::optional<offset> common_prefix_search::diverges_at() const noexcept {
  return has_diverged_ ? std::optional(high_) : std::nullopt;
}

}  // namespace jackdaw::link
