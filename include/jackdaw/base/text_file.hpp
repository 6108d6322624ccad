// Text as editors, shells and spreadsheets save it, turned into UTF-8 with \n at the ends of lines. Every text file
// that a user hands over goes through here.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw {

// What a line that isn't UTF-8 is taken for. The two differ in the bytes 0x80 to 0x9f, such as the euro sign.
enum class code_page : std::uint8_t {
  windows_1252,
  latin_1,  // as Java reads .properties
};

// A whole file in UTF-8 or UTF-16, with or without a byte order mark, or in `otherwise`; lines may end in \n, \r\n or
// \r. errc::invalid_argument says what was found instead of text, and doesn't name the file.
result<std::string> decode_text(std::string_view bytes, code_page otherwise = code_page::windows_1252);

// The first step of decode_text, for input that comes piece by piece: a byte order mark is dropped, UTF-16 becomes
// UTF-8, and all other bytes stay as they are.
class unicode_decoder {
 public:
  // Appends to `out`. The first piece decides the encoding. Errors are those of decode_text.
  result<void> add(std::string_view bytes, std::string& out);
  // After the last piece.
  result<void> finish(std::string& out);
  bool is_utf16() const noexcept { return encoding_ && encoding_ != encoding::bytes; }

 private:
  enum class encoding : std::uint8_t { bytes, utf16_little, utf16_big };

  result<void> find_encoding();
  result<void> convert(std::string& out);

  std::optional<encoding> encoding_;
  std::string held_;  // a part of a mark, or of a character
};

}  // namespace jackdaw
