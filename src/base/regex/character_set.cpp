#include "character_set.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace jackdaw::java_regex {

character_set::character_set(std::u32string_view bounds) {
  for (std::size_t i = 0; i + 1 < bounds.size(); i += 2) ranges_.emplace_back(bounds[i], bounds[i + 1]);
}

character_set character_set::of_property(std::string text) {
  character_set out;
  out.properties_ = std::move(text);
  return out;
}

void character_set::add(const character_set& other) {
  ranges_.insert(ranges_.end(), other.ranges_.begin(), other.ranges_.end());
  properties_ += other.properties_;
}

void character_set::add_other_ascii_case() {
  constexpr char32_t case_bit = U'a' ^ U'A';
  const auto letters = intersection(character_set(U"AZaz"));
  for (const auto& [first, last] : letters.ranges_) ranges_.emplace_back(first ^ case_bit, last ^ case_bit);
}

character_set character_set::complement() const {
  auto sorted = ranges_;
  std::ranges::sort(sorted);
  character_set out;
  char32_t next = 0;
  for (const auto& [first, last] : sorted) {
    if (first > next) out.ranges_.emplace_back(next, first - 1);
    next = std::max<char32_t>(next, last + 1);
  }
  if (next <= code_point_max) out.ranges_.emplace_back(next, code_point_max);
  return out;
}

character_set character_set::intersection(const character_set& other) const {
  auto excluded = complement();
  excluded.add(other.complement());
  return excluded.complement();
}

std::string character_set::to_pattern(bool is_negated) const {
  if (ranges_.empty() && properties_.empty()) return is_negated ? R"([\s\S])" : R"([^\x00-\x{10ffff}])";
  std::string out = (is_negated ? "[^" : "[") + properties_;
  for (const auto& [first, last] : ranges_) {
    out += fmt::format("\\x{{{:x}}}", std::uint32_t{first});
    if (last != first) out += fmt::format("-\\x{{{:x}}}", std::uint32_t{last});
  }
  return out + ']';
}

}  // namespace jackdaw::java_regex
