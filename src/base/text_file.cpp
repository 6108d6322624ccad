#include "jackdaw/base/text_file.hpp"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <utility>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw {
namespace {

using namespace std::string_view_literals;

constexpr std::array iconv_names{"UTF-8", "UTF-16LE", "UTF-16BE", "CP1252", "ISO-8859-1"};  // by text_encoding

constexpr std::pair<std::string_view, text_encoding> byte_order_marks[] = {
    {"\xef\xbb\xbf", text_encoding::utf8}, {"\xff\xfe", text_encoding::utf16le}, {"\xfe\xff", text_encoding::utf16be}};

error invalid_text(const std::string& problem) {
  return fail(errc::invalid_argument, problem + "; save it as UTF-8 text");
}

// Two printable ASCII characters in UTF-16 are valid UTF-8 too, so nothing else would reject them.
bool starts_as_unmarked_utf16(std::string_view start) {
  const auto is_ascii_unit = [](char high, char low) { return high == 0 && low >= '\t' && low <= '~'; };
  return start.size() >= 4 && ((is_ascii_unit(start[0], start[1]) && is_ascii_unit(start[2], start[3])) ||
                               (is_ascii_unit(start[1], start[0]) && is_ascii_unit(start[3], start[2])));
}

result<void> append_text_line(std::string_view line, text_encoding legacy, std::string& out) {
  if (line.contains('\0')) return invalid_text("contains a NUL byte");
  if (is_utf8(line)) {
    out += line;
    return {};
  }
  const auto converted = append_as_utf8(line, legacy, out);
  if (!converted) return converted.error();
  if (converted->is_invalid) return invalid_text("is neither UTF-8 nor Windows-1252");  // all bytes are Latin-1
  return {};
}

}  // namespace

result<byte_order_mark> read_byte_order_mark(std::string_view start) {
  if (start.starts_with("\xff\xfe\0\0"sv) || start.starts_with("\0\0\xfe\xff"sv))
    return invalid_text("unsupported encoding UTF-32");
  for (const auto& [mark, encoding] : byte_order_marks) {
    if (start.starts_with(mark)) return byte_order_mark{encoding, mark.size()};
  }
  if (starts_as_unmarked_utf16(start)) return invalid_text("unsupported encoding UTF-16 without a byte order mark");
  return byte_order_mark{};
}

result<text_conversion> append_as_utf8(std::string_view bytes, text_encoding from, std::string& out) {
  const char* const name = iconv_names.at(std::to_underlying(from));
  const iconv_t converter = ::iconv_open("UTF-8", name);
  if (reinterpret_cast<std::intptr_t>(converter) == -1)
    return invalid_text(std::string("cannot be converted, because this system has no iconv module for ") + name);
  const std::unique_ptr<void, int (*)(iconv_t)> closer(converter, ::iconv_close);
  // A byte of Windows-1252 needs up to three, and a code unit of UTF-16 too.
  std::size_t space = 3 * (is_utf16(from) ? bytes.size() / 2 + 2 : bytes.size());
  out.resize(out.size() + space);
  char* to = out.data() + out.size() - space;
  char* next = const_cast<char*>(bytes.data());  // iconv does not write to its input
  std::size_t left = bytes.size();
  const bool has_stopped = left > 0 && ::iconv(converter, &next, &left, &to, &space) == static_cast<std::size_t>(-1);
  const bool is_invalid = has_stopped && errno != EINVAL;
  out.resize(out.size() - space);
  return text_conversion{bytes.size() - left, is_invalid};
}

result<void> unicode_decoder::add(std::string_view bytes, std::string& out) {
  held_ += bytes;
  if (!encoding_) {
    // Interactive input must not wait for more bytes unless they can complete a mark.
    const auto is_begun = [this](const auto& mark) { return mark.first != held_ && mark.first.starts_with(held_); };
    if (std::ranges::any_of(byte_order_marks, is_begun)) return {};
    const auto mark = read_byte_order_mark(held_);
    if (!mark) return mark.error();
    encoding_ = mark->encoding;
    held_.erase(0, mark->size);
  }
  if (!is_utf16()) {
    out += held_;
    held_.clear();
    return {};
  }
  const auto converted = append_as_utf8(held_, *encoding_, out);
  if (!converted) return converted.error();
  if (converted->is_invalid) return invalid_text("invalid UTF-16: unpaired surrogate");
  held_.erase(0, converted->consumed);
  return {};
}

result<void> unicode_decoder::finish(std::string& out) {
  if (encoding_ && !held_.empty()) return invalid_text("invalid UTF-16: the last character is truncated");
  out += held_;
  held_.clear();
  return {};
}

result<std::string> decode_text(std::string_view bytes, text_encoding legacy) {
  std::string unicode;
  unicode_decoder decoder;
  if (auto added = decoder.add(bytes, unicode); !added) return added.error();
  if (auto finished = decoder.finish(unicode); !finished) return finished.error();
  std::string out;
  std::string_view rest = unicode;
  // By line, so that a comment in Latin-1 cannot change a password or a path in UTF-8.
  for (std::size_t number = 1; !rest.empty(); ++number) {
    const auto line = rest.substr(0, rest.find_first_of("\r\n"));
    if (const auto added = append_text_line(line, legacy, out); !added)
      return fail(errc::invalid_argument, "line " + std::to_string(number) + ' ' + added.error().detail);
    rest.remove_prefix(line.size());
    if (rest.empty()) break;
    out += '\n';
    rest.remove_prefix(rest.starts_with("\r\n") ? 2 : 1);
  }
  return out;
}

}  // namespace jackdaw
