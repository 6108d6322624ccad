#include "condition_operand.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

// Shells leave the backslashes, and word processors and chat programs substitute the Unicode characters.
constexpr std::array<std::string_view, 14> opening_quotes{"\"",     "'",      "`",      "\\\"",   "\\'",
                                                          "\u2018", "\u2019", "\u201a", "\u201c", "\u201d",
                                                          "\u201e", "\u00ab", "\u00bb", "\u00a0"};

bool has_connective(std::string_view text) {
  if (text.find("&&") != std::string_view::npos || text.find("||") != std::string_view::npos) return true;
  constexpr std::string_view word_ends = " \t\r\n\"'()";
  text = trim(text, word_ends);
  // The last word connects nothing.
  for (auto end = text.find_first_of(word_ends); end != std::string_view::npos; end = text.find_first_of(word_ends)) {
    if (const auto word = to_lower(text.substr(0, end)); word == "and" || word == "or") return true;
    text.remove_prefix(end + 1);
  }
  return false;
}

// Such as a phrase, a list or another comparison. Base64 ends with equals signs.
bool may_be_several_values(std::string_view text) {
  if (text.starts_with('(') || text.starts_with('[') || text.starts_with('"')) return true;
  if (text.ends_with('"') || text.ends_with('\'')) return true;
  return text.substr(0, text.find_last_not_of('=') + 1).find_first_of(" \t\r\n=<>,;|&") != std::string_view::npos;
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
  const bool is_json_member = text.starts_with('"') && text.find("\":") != std::string_view::npos;
  const auto is_opening = [text](std::string_view quote) { return text.starts_with(quote); };
  if (!is_json_member && std::ranges::any_of(opening_quotes, is_opening))
    return fail(errc::invalid_argument, R"(expected one value in straight quotes, such as 'a "b"' or "it's".)");
  return condition_operand{text, may_be_several_values(text)};
}

}  // namespace jackdaw::admin
