#include "condition_operand.hpp"

#include <algorithm>
#include <array>
#include <optional>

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
  if (text.starts_with('(') || text.starts_with('[') || text.ends_with('"') || text.ends_with('\'')) return true;
  return text.substr(0, text.find_last_not_of('=') + 1).find_first_of(" \t\r\n=<>,;|&") != std::string_view::npos;
}

// Nothing unless the text is one quoted string. As in SQL, a doubled quote inside it is one quote.
std::optional<std::string> unquoted_operand(std::string_view text) {
  if (!text.starts_with('"') && !text.starts_with('\'')) return std::nullopt;
  const char quote = text.front();
  std::string value;
  for (std::size_t at = 1; at < text.size(); ++at) {
    if (text[at] == quote) {
      if (++at == text.size()) return value;
      if (text[at] != quote) break;
    }
    value += text[at];
  }
  return std::nullopt;
}

}  // namespace

result<std::string> parse_condition_operand(std::string_view text) {
  if (text.find_first_of("=<>!~") == 0)
    return fail(errc::invalid_argument, "unknown operator. Use =, !=, <>, <, <=, > or >=, or quote the value.");
  text = trim(text);
  if (auto value = unquoted_operand(text)) return std::move(*value);
  if (has_connective(text)) {
    return fail(
        errc::invalid_argument,
        "a condition has one comparison. Repeat --where for \"and\", add --any for \"or\", or quote the value.");
  }
  const auto is_opening = [text](std::string_view quote) { return text.starts_with(quote); };
  if (std::ranges::any_of(opening_quotes, is_opening))
    return fail(errc::invalid_argument, R"(expected one value in straight quotes, such as 'a "b"' or "it's".)");
  if (!may_be_several_values(text)) return std::string(text);
  return fail(errc::invalid_argument,
              "the value is ambiguous. Quote a single value, or repeat --where for each of several values.");
}

}  // namespace jackdaw::admin
