#include "resent_offsets.hpp"

#include <algorithm>

#include "token_text.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::string_view resent_metadata_prefix = "resent:";
constexpr std::int64_t resent_offset_max = INT64_MAX / 4;

failure corrupt_resent_metadata() { return {failure_kind::failed, "The metadata of a committed offset is corrupt"}; }

}  // namespace

resent_offsets::resent_offsets(offset committed, std::string_view metadata) : committed_(committed) {
  if (!metadata.starts_with(resent_metadata_prefix)) return;
  state_token_reader in(metadata.substr(resent_metadata_prefix.size()), corrupt_resent_metadata);
  const auto next_range = [&in](offset after) {
    const offset low = after + in.number(0, resent_offset_max - after.value());
    return range{low, low + in.number(0, resent_offset_max - low.value())};
  };
  if (const auto unknown = next_range(offset{0}); unknown.low < unknown.high) unknown_ = unknown;
  for (offset end{0}; !in.is_at_end();) {
    const auto resent = next_range(end);
    end = resent.high;
    add(resent);
  }
}

void resent_offsets::add(range resent) {
  const auto first = std::ranges::lower_bound(ranges_, resent.low, {}, &range::high);
  auto last = first;
  for (; last != ranges_.end() && last->low <= resent.high; ++last)
    resent = {std::min(resent.low, last->low), std::max(resent.high, last->high)};
  ranges_.insert(ranges_.erase(first, last), resent);
  if (ranges_.front().low <= committed_) {
    committed_ = std::max(committed_, ranges_.front().high);
    ranges_.erase(ranges_.begin());
  }
  if (unknown_ && unknown_->high <= committed_) unknown_.reset();
}

std::vector<resent_offsets::range> resent_offsets::remainder_of(range wanted) const {
  std::vector<range> remainder;
  offset low = std::max(wanted.low, committed_);
  for (const auto& resent : ranges_) {
    if (resent.low >= wanted.high) break;
    if (low < resent.low) remainder.push_back({low, resent.low});
    low = std::max(low, resent.high);
  }
  if (low < wanted.high) remainder.push_back({low, wanted.high});
  return remainder;
}

std::string resent_offsets::metadata() const {
  if (ranges_.empty() && !unknown_) return {};
  state_token_writer out;
  const auto unknown = unknown_.value_or(range{offset{0}, offset{0}});
  out.numbers({unknown.low.value(), unknown.high - unknown.low});
  offset end{0};
  for (const auto& resent : ranges_) {
    out.numbers({resent.low - end, resent.high - resent.low});
    end = resent.high;
  }
  return std::string(resent_metadata_prefix) + out.finish();
}

std::string resent_offsets::fit_metadata(std::size_t bytes_max) {
  auto text = metadata();
  for (; text.size() > bytes_max && !ranges_.empty(); text = metadata()) {
    const auto kept = ranges_.begin() + std::ssize(ranges_) / 16 + 1;
    const range dropped{ranges_.front().low, std::prev(kept)->high};
    const auto before = unknown_.value_or(dropped);
    unknown_ = range{std::min(before.low, dropped.low), std::max(before.high, dropped.high)};
    ranges_.erase(ranges_.begin(), kept);
  }
  return text;
}

}  // namespace jackdaw::admin
