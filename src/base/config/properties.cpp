// Java's .properties syntax.
#include <boost/locale/utf.hpp>
#include <iterator>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/text_file.hpp"
#include "text.hpp"

namespace jackdaw {
namespace {

// A logical line: natural lines joined where one ends in an odd number of backslashes, leading blanks dropped.
class line_reader {
 public:
  explicit line_reader(std::string_view text) : rest_(text) {}

  // False at the end. Blank lines and comments are skipped.
  bool next(std::string& line, int& number) {
    std::string_view natural;
    do {
      if (!read_line(natural)) return false;
    } while (natural.empty() || natural.front() == '#' || natural.front() == '!');
    number = taken_;
    line.clear();
    while (continues(natural)) {
      line.append(natural.substr(0, natural.size() - 1));
      if (!read_line(natural)) return true;
    }
    line.append(natural);
    return true;
  }

 private:
  bool read_line(std::string_view& natural) {
    if (rest_.empty()) return false;
    const auto end = rest_.find('\n');
    natural = rest_.substr(0, end);
    rest_.remove_prefix(end == std::string_view::npos ? rest_.size() : end + 1);
    ++taken_;
    while (!natural.empty() && config_text::is_blank(natural.front())) natural.remove_prefix(1);
    return true;
  }

  static bool continues(std::string_view natural) {
    const auto last = natural.find_last_not_of('\\');
    const std::size_t slashes = natural.size() - (last == std::string_view::npos ? 0 : last + 1);
    return slashes % 2 == 1;
  }

  std::string_view rest_;
  int taken_ = 0;
};

// Takes the escapes \uXXXX from the front of `rest`. They are units of UTF-16, so two may be one character.
bool take_unicode_escapes(std::string_view& rest, std::string& out) {
  namespace utf = boost::locale::utf;
  constexpr std::size_t escape_size = 6;
  std::u16string units;
  for (; rest.starts_with("\\u"); rest.remove_prefix(escape_size)) {
    if (rest.size() < escape_size) return false;
    std::uint16_t unit = 0;
    if (std::from_chars(rest.data() + 2, rest.data() + escape_size, unit, 16).ptr != rest.data() + escape_size)
      return false;
    units += static_cast<char16_t>(unit);
  }
  for (auto next = units.cbegin(); next != units.cend();) {
    const auto character = utf::utf_traits<char16_t>::decode(next, units.cend());
    if (character == utf::illegal || character == utf::incomplete) return false;
    utf::utf_traits<char>::encode(character, std::back_inserter(out));
  }
  return true;
}

// False if a \u isn't followed by four hexadecimal digits, or is half a character.
bool unescape(std::string_view s, std::string& out) {
  out.clear();
  for (std::size_t i = 0; i < s.size(); ++i) {
    if (s[i] != '\\' || i + 1 == s.size()) {
      if (s[i] != '\\') out += s[i];
      continue;
    }
    switch (const char c = s[++i]) {
      case 't': out += '\t'; break;
      case 'n': out += '\n'; break;
      case 'r': out += '\r'; break;
      case 'f': out += '\f'; break;
      case 'u': {
        auto rest = s.substr(i - 1);
        if (!take_unicode_escapes(rest, out)) return false;
        i = s.size() - rest.size() - 1;
        break;
      }
      default: out += c;
    }
  }
  return true;
}

// Where the key ends: at the first blank, '=' or ':' without a backslash before it.
std::size_t key_length(std::string_view line) {
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\\') {
      ++i;
    } else if (line[i] == '=' || line[i] == ':' || config_text::is_blank(line[i])) {
      return i;
    }
  }
  return line.size();
}

std::string_view after_separator(std::string_view rest) {
  const auto skip_blanks = [&] {
    while (!rest.empty() && config_text::is_blank(rest.front())) rest.remove_prefix(1);
  };
  skip_blanks();
  if (!rest.empty() && (rest.front() == '=' || rest.front() == ':')) {
    rest.remove_prefix(1);
    skip_blanks();
  }
  return rest;
}

}  // namespace

result<std::vector<config_setting>> parse_properties(std::string_view text, std::string_view file) {
  std::vector<config_setting> out;
  const auto decoded = decode_text(text, text_encoding::latin_1);
  if (!decoded) return fail(decoded.error().code, std::string(file) + ": " + decoded.error().detail);
  line_reader lines(*decoded);
  std::string line;
  int number = 0;
  while (lines.next(line, number)) {
    config_setting setting;
    setting.origin = std::string(file) + ':' + std::to_string(number);
    const std::size_t length = key_length(line);
    const std::string_view view = line;
    if (!unescape(view.substr(0, length), setting.key) ||
        !unescape(after_separator(view.substr(length)), setting.value))
      return fail(errc::invalid_argument,
                  setting.origin +
                      ": Invalid Unicode escape: \\u requires four hexadecimal digits, and surrogates must be paired");
    out.push_back(std::move(setting));
  }
  return out;
}

}  // namespace jackdaw
