// Text and records that verbs read from a file or from standard input.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "failure.hpp"
#include "jackdaw/base/text_file.hpp"

namespace jackdaw::cli {

// A file as it is.
std::string read_bytes(const std::string& path);
// As decode_text gives it. The path "-" is standard input.
std::string read_text(const std::string& path, text_encoding legacy = text_encoding::windows_1252);

// Cuts input that comes piece by piece into records.
class record_splitter {
 public:
  // Without a delimiter the input is text in UTF-8 or UTF-16, and its lines are the records. With a delimiter every
  // byte stays as it is.
  explicit record_splitter(std::optional<std::string> delimiter) : delimiter_(std::move(delimiter)) {}

  // Errors are those of decode_text.
  result<void> add(std::string_view bytes);
  result<void> finish();
  // The next whole record, which lives until the next call of any function here.
  std::optional<std::string_view> next();
  bool is_utf16() const noexcept { return decoder_.is_utf16(); }

 private:
  std::optional<std::string> delimiter_;
  unicode_decoder decoder_;
  std::string pending_;
  std::size_t taken_ = 0;     // bytes of `pending_` that next() has given out
  std::size_t searched_ = 0;  // no record ends before this byte of `pending_`
  bool has_records_ = false;
  bool is_finished_ = false;
};

}  // namespace jackdaw::cli
