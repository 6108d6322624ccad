// Converts text files to UTF-8, with the C library's iconv. Every text file that a user provides goes through here.
//
// The encoding is not guessed. A byte order mark determines it. Otherwise text is UTF-8 if it is valid as such, and in
// the one legacy encoding of its file format if not.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw {

// The packages and the image ship only the iconv modules for these: see packaging/package and docker/unpack-debian.
enum class text_encoding : std::uint8_t { utf8, utf16le, utf16be, windows_1252, latin_1 };

constexpr bool is_utf16(text_encoding encoding) noexcept {
  return encoding == text_encoding::utf16le || encoding == text_encoding::utf16be;
}

// Errors in this header are errc::invalid_argument. They end with the fix, and do not name the file.

struct byte_order_mark {
  text_encoding encoding = text_encoding::utf8;
  std::size_t size = 0;  // 0: the file has none
};
// `start` is the beginning of a file. Rejects UTF-32, and UTF-16 without a byte order mark.
result<byte_order_mark> read_byte_order_mark(std::string_view start);

struct text_conversion {
  std::size_t consumed = 0;  // excludes a truncated last character
  bool is_invalid = false;   // the bytes after `consumed` are no character
};
// Converts up to the first invalid or truncated character. Fails only if the system lacks the iconv module.
result<text_conversion> append_as_utf8(std::string_view bytes, text_encoding from, std::string& out);

// Converts a whole file, and its line endings from \r\n and \r to \n. Java's .properties files need latin_1.
result<std::string> decode_text(std::string_view bytes, text_encoding legacy = text_encoding::windows_1252);

// The first step of decode_text, for input that arrives in chunks. It removes a byte order mark, converts UTF-16 to
// UTF-8, and leaves all other bytes unchanged.
class unicode_decoder {
 public:
  // Appends to `out`.
  result<void> add(std::string_view bytes, std::string& out);
  // After the last chunk.
  result<void> finish(std::string& out);
  bool is_utf16() const noexcept { return encoding_ && jackdaw::is_utf16(*encoding_); }

 private:
  std::optional<text_encoding> encoding_;
  std::string held_;  // part of a byte order mark or of a character
};

}  // namespace jackdaw
