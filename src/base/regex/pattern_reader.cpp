#include "pattern_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdint>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::java_regex {
namespace {

using namespace std::string_view_literals;

// Bounds the recursion and the set arithmetic for one class, because clients supply patterns.
constexpr int class_operands_max = 32;

struct shorthand_class {
  std::string_view escape;
  std::string_view negated_escape;
  std::u32string_view bounds;
};

constexpr shorthand_class shorthand_classes[] = {
    {"\\d", "\\D", U"09"},
    {"\\w", "\\W", U"09AZ__az"},
    {"\\s", "\\S", U"\t\r  "},
    {"\\v", "\\V", U"\n\r\x85\x85\x2028\x2029"},
    {"\\h", "\\H", U"\t\t  \xa0\xa0\x1680\x1680\x180e\x180e\x2000\x200a\x202f\x202f\x205f\x205f\x3000\x3000"}};

constexpr std::pair<std::string_view, std::u32string_view> posix_classes[] = {{"Lower", U"az"},
                                                                              {"Upper", U"AZ"},
                                                                              {"Alpha", U"AZaz"},
                                                                              {"Digit", U"09"},
                                                                              {"Alnum", U"09AZaz"},
                                                                              {"Punct", U"!/:@[`{~"},
                                                                              {"Graph", U"!~"},
                                                                              {"Print", U" ~"},
                                                                              {"Blank", U"\t\t  "},
                                                                              {"Space", U"\t\r  "},
                                                                              {"XDigit", U"09AFaf"},
                                                                              {"ASCII", U"\0\x7f"sv},
                                                                              {"Cntrl", U"\0\x1f\x7f\x7f"sv}};

// Java reads [:alpha:] as a set of five characters, which its author cannot have intended.
bool starts_with_posix_bracket(std::string_view text) {
  if (!text.starts_with("[:")) return false;
  const auto end = text.find_first_not_of("^abcdefghijklmnopqrstuvwxyz", 2);
  return end != std::string_view::npos && end > 2 && text.substr(end).starts_with(":]");
}

}  // namespace

void pattern_reader::reject(std::string_view reason) const {
  throw pattern_error(fmt::format("{} near index {}", reason, pattern_.size() - rest_.size()));
}

void pattern_reader::skip_quote_marks() {
  while (rest_.starts_with(is_quoted_ ? "\\E" : "\\Q")) {
    rest_.remove_prefix(2);
    is_quoted_ = !is_quoted_;
  }
}

bool pattern_reader::at_end() {
  skip_quote_marks();
  return rest_.empty();
}

bool pattern_reader::is_at(std::string_view syntax) { return !at_end() && !is_quoted_ && rest_.starts_with(syntax); }

bool pattern_reader::accept(std::string_view syntax) {
  if (!is_at(syntax)) return false;
  rest_.remove_prefix(syntax.size());
  return true;
}

char32_t pattern_reader::read_number(int base, std::size_t digits_min, std::size_t digits_max) {
  const auto digits = rest_.substr(0, is_quoted_ ? 0 : digits_max);
  std::uint32_t value = 0;
  const auto [end, status] = std::from_chars(digits.data(), digits.data() + digits.size(), value, base);
  const auto count = static_cast<std::size_t>(end - digits.data());
  if (status != std::errc() || count < digits_min || value > code_point_max) reject("missing or invalid number");
  rest_.remove_prefix(count);
  return value;
}

std::string_view pattern_reader::read_until(char end) {
  const auto text = rest_.substr(0, rest_.find(end));
  if (text.size() == rest_.size()) reject(fmt::format("missing {}", end));
  rest_.remove_prefix(text.size() + 1);
  return text;
}

char32_t pattern_reader::read_code_point() {
  const auto size = utf8_character_size(rest_);
  if (size == 0) reject(rest_.empty() ? "unexpected end of pattern" : "invalid UTF-8");
  char32_t value = static_cast<unsigned char>(rest_[0]) & (0xffU >> size);
  for (std::size_t i = 1; i < size; ++i) value = (value << 6U) | (static_cast<unsigned char>(rest_[i]) & 0x3fU);
  rest_.remove_prefix(size);
  return value;
}

char32_t pattern_reader::read_hex_escape() {
  if (!accept("{")) return read_number(16, 2, 2);
  const auto value = read_number(16, 1, 8);
  if (!accept("}")) reject("missing }");
  return value;
}

char32_t pattern_reader::read_utf16_escape() {
  const auto high = read_number(16, 4, 4);
  if (high < 0xd800 || high > 0xdfff) return high;
  const char32_t low = accept("\\u") ? read_number(16, 4, 4) : 0;
  if (high > 0xdbff || low < 0xdc00 || low > 0xdfff) reject("unpaired surrogate");
  return 0x10000 + ((high - 0xd800) << 10U) + (low - 0xdc00);
}

char32_t pattern_reader::read_literal() {
  if (!accept("\\")) return read_code_point();
  const auto escaped = read_code_point();
  switch (escaped) {
    case 'a': return '\a';
    case 'e': return 0x1b;
    case 'f': return '\f';
    case 'n': return '\n';
    case 'r': return '\r';
    case 't': return '\t';
    case 'c': return read_code_point() ^ 0x40U;
    case '0': return read_number(8, 1, rest_ < "4" ? 3 : 2);  // at most \0377
    case 'x': return read_hex_escape();
    case 'u': return read_utf16_escape();
    default: break;
  }
  if (escaped < 0x80 && std::isalnum(static_cast<int>(escaped)) != 0)
    reject(fmt::format("unsupported escape \\{}", static_cast<char>(escaped)));
  return escaped;
}

character_set pattern_reader::with_case(character_set set) const {
  if (flags_.ignore_case) set.add_other_ascii_case();
  return set;
}

character_set pattern_reader::read_property(bool is_negated) {
  auto name = rest_.substr(0, 1);
  rest_.remove_prefix(name.size());
  if (name == "{") name = read_until('}');
  for (const auto& [posix_name, bounds] : posix_classes) {
    if (name != posix_name) continue;
    const auto set = with_case(character_set(bounds));
    return is_negated ? set.complement() : set;
  }
  // Java requires "Is" before a script name. RE2 rejects the names that it does not know.
  const bool has_prefix = name.starts_with("Is");
  const auto bare = name.substr(has_prefix ? 2 : 0);
  const bool is_word = std::ranges::all_of(bare, [](unsigned char c) { return std::isalpha(c) != 0 || c == '_'; });
  if (engine_ != regex_engine::re2 || !is_word || bare.empty() || (!has_prefix && bare.size() > 2))
    reject(fmt::format("unsupported character property {}", name));
  if (flags_.ignore_case && (bare == "Lu" || bare == "Ll" || bare == "Lt"))
    reject(fmt::format("unsupported character property {} with (?i)", name));
  return character_set::of_property(fmt::format("\\{}{{{}}}", is_negated ? 'P' : 'p', bare));
}

std::optional<character_set> pattern_reader::read_predefined_class() {
  if (accept("\\p")) return read_property(false);
  if (accept("\\P")) return read_property(true);
  for (const auto& shorthand : shorthand_classes) {
    if (accept(shorthand.escape)) return character_set(shorthand.bounds);
    if (accept(shorthand.negated_escape)) return character_set(shorthand.bounds).complement();
  }
  return std::nullopt;
}

void pattern_reader::require_known_members(const character_set& set) const {
  if (set.has_properties() || (flags_.ignore_case && flags_.unicode_case))
    reject("unsupported Unicode property or (?iu) in a class intersection or nested negation");
}

character_set pattern_reader::read_class_item() {
  if (is_at("[") && starts_with_posix_bracket(rest_))
    reject("POSIX bracket class, which Java does not support (write \\p{Alpha} for [[:alpha:]]),");
  if (accept("[^")) {
    const auto excluded = read_class_body();
    require_known_members(excluded);
    return excluded.complement();
  }
  if (accept("[")) return read_class_body();
  if (is_at("\\v-")) reject("ambiguous \\v in a character range");
  if (auto predefined = read_predefined_class()) return std::move(*predefined);
  const auto first = read_literal();
  const auto last = !is_at("-]") && !is_at("-[") && accept("-") ? read_literal() : first;
  if (last < first) reject("invalid character range");
  return with_case({first, last});
}

character_set pattern_reader::read_class_union(bool is_first) {
  if (++class_operands_ > class_operands_max) reject("too many nested classes and intersections");
  if (is_at("&&") || (!is_first && (is_at("]") || is_at("&")))) reject("missing operand of &&");
  const bool is_bracketed_operand = !is_first && is_at("[");
  auto set = read_class_item();  // a leading ] is a literal
  while (!is_at("]") && !is_at("&&")) {
    if (at_end()) reject("missing ]");
    // Java releases disagree about [a-z&&[b]c].
    if (is_bracketed_operand && !is_at("[")) reject("ambiguous operand of &&");
    set.add(read_class_item());
  }
  return set;
}

character_set pattern_reader::read_class_body() {
  auto set = read_class_union(true);
  while (accept("&&")) {
    const auto other = read_class_union(false);
    require_known_members(set);
    require_known_members(other);
    set = set.intersection(other);
  }
  accept("]");
  return set;
}

std::string pattern_reader::read_character(const pattern_flags& flags) {
  flags_ = flags;
  class_operands_ = 0;
  if (const auto predefined = read_predefined_class()) return predefined->to_pattern();
  std::string text;
  if (accept("[")) {
    const bool is_negated = accept("^");
    text = read_class_body().to_pattern(is_negated);
  } else {
    const auto literal = read_literal();
    text = with_case({literal, literal}).to_pattern();
  }
  // The engines' (?i) covers all of Unicode, which Java's does only with (?u).
  if (!flags.ignore_case || !flags.unicode_case) return text;
  if (engine_ != regex_engine::re2) reject("unsupported flag (?u)");
  return "(?i:" + text + ')';
}

}  // namespace jackdaw::java_regex
