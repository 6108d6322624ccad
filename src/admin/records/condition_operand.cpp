#include "condition_operand.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::string_view operand_spaces = " \t\r\n";
// Word processors and chat programs substitute the last four.
constexpr std::array<std::string_view, 7> opening_quotes{"\"", "'", "`", "\u2018", "\u201a", "\u201c", "\u201e"};

bool has_connective(std::string_view text) {
  if (text.find("&&") != std::string_view::npos || text.find("||") != std::string_view::npos) return true;
  if (text.find_first_of(" \t\r\n\"'") == std::string_view::npos) return false;
  while (!text.empty()) {
    const auto word = text.substr(0, text.find_first_of(" \t\r\n\"'()"));
    if (const auto lower = to_lower(word); lower == "and" || lower == "or") return true;
    text.remove_prefix(std::min(word.size() + 1, text.size()));
  }
  return false;
}

// Base64 ends with equals signs.
bool has_comparison_symbol(std::string_view text) {
  return text.substr(0, text.find_last_not_of('=') + 1).find_first_of("=<>") != std::string_view::npos;
}

}  // namespace

result<condition_operand> parse_condition_operand(std::string_view text) {
  if (text.find_first_of("=<>!~") == 0)
    return fail(errc::invalid_argument, "unknown operator. Use =, !=, <>, <, <=, > or >=, or quote the value.");
  text = trim(text);
  const bool has_quote = text.starts_with('"') || text.starts_with('\'');
  if (has_quote && text.find(text.front(), 1) == text.size() - 1)
    return condition_operand{text.substr(1, text.size() - 2)};
  if (has_connective(text)) {
    return fail(
        errc::invalid_argument,
        "a condition has one comparison. Repeat --where for \"and\", add --any for \"or\", or quote the value.");
  }
  if (text.size() > 2 && text.starts_with('"') && text.ends_with('"'))
    return condition_operand{text.substr(1, text.size() - 2), true};
  if (std::ranges::any_of(opening_quotes, [text](std::string_view quote) { return text.starts_with(quote); }))
    return fail(errc::invalid_argument, R"(expected one value in straight quotes, such as 'a "b"' or "it's".)");
  return condition_operand{text,
                           text.find_first_of(operand_spaces) != std::string_view::npos || has_comparison_symbol(text)};
}

}  // namespace jackdaw::admin
