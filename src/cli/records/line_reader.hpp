// A line of text as a record, by the properties of Kafka's LineMessageReader. Pure.
#pragma once

#include <memory>

#include "jackdaw/protocol/record_builder.hpp"
#include "kit/login_settings.hpp"

namespace re2 {
class RE2;
}

namespace jackdaw::cli {

// The parts of `text` between the matches of `separator`, without empty ones at the end: Java's split.
std::vector<std::string_view> split_by_pattern(std::string_view text, const re2::RE2& separator);

class line_reader {
 public:
  // Separators that can't be told apart are a failure.
  explicit line_reader(const client_settings& properties);

  // Without a timestamp. Its views point into `line`, and into this object until the next call. A missing separator
  // is a failure, unless ignore.error is set.
  protocol::new_record read(std::string_view line);

 private:
  std::optional<std::string_view> cut(std::string_view& rest, const std::string& separator,
                                      std::string_view what) const;
  void add_headers(std::string_view text);
  std::optional<bytes_view> unless_null(std::string_view text) const;

  bool has_key_, has_headers_, ignores_errors_;
  std::string key_separator_, headers_end_, header_separator_, header_key_separator_;
  std::optional<std::string> null_marker_;
  std::vector<protocol::record_header> headers_;
  std::uint64_t line_number_ = 0;
  std::shared_ptr<const re2::RE2> header_pattern_;
};

}  // namespace jackdaw::cli
