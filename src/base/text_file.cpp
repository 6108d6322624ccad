#include "jackdaw/base/text_file.hpp"

#include <algorithm>
#include <boost/locale/utf.hpp>
#include <iterator>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw {
namespace {

using namespace std::string_view_literals;
namespace utf = boost::locale::utf;

constexpr auto utf8_mark = "\xef\xbb\xbf"sv;
constexpr auto utf16_little_mark = "\xff\xfe"sv;
constexpr auto utf16_big_mark = "\xfe\xff"sv;
constexpr auto utf32_little_mark = "\xff\xfe\0\0"sv;
constexpr auto utf32_big_mark = "\0\0\xfe\xff"sv;

// For the bytes 0x80 to 0x9f; the five bytes without a character stand for their own numbers, as in browsers.
constexpr std::u16string_view windows_1252_characters = u"€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ";
static_assert(windows_1252_characters.size() == 32);

error no_text(const std::string& found) { return fail(errc::invalid_argument, found + "; save it as UTF-8 text"); }

// Without a mark UTF-16 shows by characters of ASCII at the beginning, each beside a byte 0.
bool begins_as_utf16(std::string_view bytes, std::size_t zero_at) {
  const std::size_t characters = std::min<std::size_t>(bytes.size() / 2, 4);
  for (std::size_t i = 0; i < characters; ++i) {
    const char c = bytes[2 * i + 1 - zero_at];
    const bool is_written = (c >= ' ' && c <= '~') || c == '\t' || c == '\r' || c == '\n';
    if (!is_written || bytes[2 * i + zero_at] != 0) return false;
  }
  return characters >= 2;
}

std::string line_in_utf8(std::string_view line, code_page otherwise) {
  if (is_utf8(line)) return std::string(line);
  std::string out;
  for (const char c : line) {
    utf::code_point character = static_cast<unsigned char>(c);
    if (otherwise == code_page::windows_1252 && character >= 0x80 && character < 0xa0)
      character = windows_1252_characters[character - 0x80];
    utf::utf_traits<char>::encode(character, std::back_inserter(out));
  }
  return out;
}

}  // namespace

result<void> unicode_decoder::find_encoding() {
  if (held_.starts_with(utf32_little_mark) || held_.starts_with(utf32_big_mark))
    return no_text("unsupported encoding UTF-32");
  for (const auto& [mark, meant] : {std::pair{utf8_mark, encoding::bytes},
                                    {utf16_little_mark, encoding::utf16_little},
                                    {utf16_big_mark, encoding::utf16_big}}) {
    if (held_.size() < mark.size() && mark.starts_with(held_)) return {};
    if (!held_.starts_with(mark)) continue;
    held_.erase(0, mark.size());
    encoding_ = meant;
    return {};
  }
  encoding_ = begins_as_utf16(held_, 1)   ? encoding::utf16_little
              : begins_as_utf16(held_, 0) ? encoding::utf16_big
                                          : encoding::bytes;
  return {};
}

result<void> unicode_decoder::convert(std::string& out) {
  const std::size_t high_at = encoding_ == encoding::utf16_big ? 0 : 1;
  const auto byte = [this](std::size_t at) { return static_cast<unsigned char>(held_[at]); };
  std::u16string units(held_.size() / 2, 0);
  for (std::size_t i = 0; i < units.size(); ++i)
    units[i] = static_cast<char16_t>(byte(2 * i + high_at) << 8 | byte(2 * i + 1 - high_at));
  auto done = units.cbegin();
  for (auto next = done; next != units.cend(); done = next) {
    const auto character = utf::utf_traits<char16_t>::decode(next, units.cend());
    if (character == utf::incomplete) break;
    if (character == utf::illegal) return no_text("invalid UTF-16: unpaired surrogate");
    utf::utf_traits<char>::encode(character, std::back_inserter(out));
  }
  held_.erase(0, 2 * static_cast<std::size_t>(done - units.cbegin()));
  return {};
}

result<void> unicode_decoder::add(std::string_view bytes, std::string& out) {
  held_ += bytes;
  if (!encoding_) {
    if (auto found = find_encoding(); !found || !encoding_) return found;
  }
  if (encoding_ != encoding::bytes) return convert(out);
  out += held_;
  held_.clear();
  return {};
}

result<void> unicode_decoder::finish(std::string& out) {
  if (encoding_ && !held_.empty()) return no_text("invalid UTF-16: the last character is truncated");
  out += held_;
  held_.clear();
  return {};
}

result<std::string> decode_text(std::string_view bytes, code_page otherwise) {
  std::string unicode;
  unicode_decoder decoder;
  if (auto added = decoder.add(bytes, unicode); !added) return added.error();
  if (auto finished = decoder.finish(unicode); !finished) return finished.error();
  std::string out;
  std::string_view rest = unicode;
  // Line by line: an editor may have added a line in UTF-8 to a file in Latin-1.
  for (std::size_t number = 1; !rest.empty(); ++number) {
    const auto line = rest.substr(0, rest.find_first_of("\r\n"));
    if (line.find('\0') != std::string_view::npos)
      return no_text("not a text file: line " + std::to_string(number) + " contains a NUL byte");
    out += line_in_utf8(line, otherwise);
    rest.remove_prefix(line.size());
    if (rest.empty()) break;
    out += '\n';
    rest.remove_prefix(rest.starts_with("\r\n") ? 2 : 1);
  }
  return out;
}

}  // namespace jackdaw
