#include "jackdaw/replica/comparison.hpp"

#include <algorithm>
#include <bit>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::replica {

std::optional<offset> place_to_compare(offset start, offset committed, std::uint64_t random) noexcept {
  if (committed <= start) return std::nullopt;
  if (random % 2 == 1) return start;
  random /= 2;
  const auto count = static_cast<std::uint64_t>(committed - start);
  // Picks a distance from the end: first its number of bits, then one of the distances with so many bits.
  const auto bits = static_cast<std::uint64_t>(std::bit_width(count));
  const auto least = std::uint64_t{1} << random % bits;
  const std::uint64_t distance = std::min(least + random / bits % least, count);
  return committed - static_cast<std::int64_t>(distance);
}

std::vector<remedy> settle(std::span<const version> versions, std::size_t leader, std::size_t replicas) {
  JD_ASSERT(leader < versions.size() && versions.size() <= replicas, leader, versions.size(), replicas);
  std::vector<remedy> parts(versions.size(), remedy::none);
  const auto has_majority = [&](const version& v) {
    return v && 2 * static_cast<std::size_t>(std::count(versions.begin(), versions.end(), v)) > replicas;
  };
  const auto right = std::find_if(versions.begin(), versions.end(), has_majority);
  if (right == versions.end()) {
    const bool all_reported = std::all_of(versions.begin(), versions.end(), [](const version& v) { return bool(v); });
    const bool are_equal = std::equal(versions.begin() + 1, versions.end(), versions.begin());
    if (all_reported && !are_equal) std::fill(parts.begin(), parts.end(), remedy::ask_operator);
    return parts;
  }
  const bool leader_is_right = versions[leader] == *right;
  for (std::size_t i = 0; i < versions.size(); ++i) {
    const bool may_copy = leader_is_right || i == leader;
    if (versions[i] && versions[i] != *right && may_copy) parts[i] = remedy::copy_again;
  }
  return parts;
}

namespace {

version version_at(std::span<const batch_mark> marks, offset at) {
  const auto behind =
      std::upper_bound(marks.begin(), marks.end(), at, [](offset o, const batch_mark& m) { return o < m.first; });
  if (behind == marks.begin()) return std::nullopt;
  const auto& found = *(behind - 1);
  return found.last >= at && found.is_whole ? version(found) : std::nullopt;
}

}  // namespace

std::optional<difference> find_difference(const compared_pieces& pieces) {
  std::optional<difference> unclear;
  std::vector<version> versions(pieces.of.size());
  for (const auto& mine : pieces.of[pieces.self]) {
    std::transform(pieces.of.begin(), pieces.of.end(), versions.begin(),
                   [&](const auto& marks) { return version_at(marks, mine.first); });
    const auto part = settle(versions, pieces.leader, pieces.replicas)[pieces.self];
    if (part == remedy::ask_operator && !unclear) unclear = difference{mine.first, part};
    if (part != remedy::copy_again) continue;
    // The right batch may begin before this one. It can only be appended whole.
    offset from = mine.first;
    for (const auto& v : versions) from = v ? std::min(from, v->first) : from;
    return difference{from, part};
  }
  return unclear;
}

}  // namespace jackdaw::replica
