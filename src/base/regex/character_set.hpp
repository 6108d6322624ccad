// The code points that one position of a regular expression matches.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace jackdaw::java_regex {

inline constexpr char32_t code_point_max = 0x10ffff;

class character_set {
 public:
  character_set() = default;
  character_set(char32_t first, char32_t last) : ranges_{{first, last}} {}
  // Pairs of inclusive bounds: U"az09".
  explicit character_set(std::u32string_view bounds);
  // A Unicode property in RE2 syntax, such as \p{Lu}. Only the engine knows its members.
  static character_set of_property(std::string text);

  bool has_properties() const noexcept { return !properties_.empty(); }
  void add(const character_set& other);
  void add_other_ascii_case();
  // These two require sets without properties.
  character_set complement() const;
  character_set intersection(const character_set& other) const;

  std::string to_pattern(bool is_negated = false) const;

 private:
  std::vector<std::pair<char32_t, char32_t>> ranges_;  // unordered; can overlap
  std::string properties_;
};

}  // namespace jackdaw::java_regex
