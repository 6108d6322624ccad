#include "line_reader.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include "kit/java_pattern.hpp"
#include "record_properties.hpp"

namespace jackdaw::cli {

std::vector<std::string_view> split_by_pattern(std::string_view text, const RE2& separator) {
  std::vector<std::string_view> parts;
  const re2::StringPiece whole(text.data(), text.size());
  std::size_t from = 0;
  for (re2::StringPiece found;
       separator.Match(whole, from, text.size(), RE2::UNANCHORED, &found, 1) && !found.empty();) {
    const auto at = static_cast<std::size_t>(found.data() - text.data());
    parts.push_back(text.substr(from, at - from));
    from = at + found.size();
  }
  parts.push_back(text.substr(from));
  while (from != 0 && !parts.empty() && parts.back().empty()) parts.pop_back();
  return parts;
}

line_reader::line_reader(const client_settings& properties)
    : has_key_(is_true(properties, "parse.key")),
      has_headers_(is_true(properties, "parse.headers")),
      ignores_errors_(is_true(properties, "ignore.error")),
      key_separator_(setting_of(properties, "key.separator", "\t")),
      headers_end_(setting_of(properties, "headers.delimiter", "\t")),
      header_separator_(setting_of(properties, "headers.separator", ",")),
      header_key_separator_(setting_of(properties, "headers.key.separator", ":")),
      header_pattern_(compile_java_pattern(header_separator_, "check headers.separator")) {
  if (properties.contains("null.marker")) null_marker_ = setting_of(properties, "null.marker");
  if (RE2::FullMatch("", *header_pattern_))
    throw usage("headers.separator=" + header_separator_ +
                " must be a regular expression that matches a non-empty string; use \\| for |");
  if (headers_end_ == header_separator_ || headers_end_ == header_key_separator_ ||
      header_separator_ == header_key_separator_)
    throw usage("headers.delimiter, headers.separator and headers.key.separator must differ");
  for (const auto& separator : {key_separator_, headers_end_, header_separator_, header_key_separator_}) {
    if (null_marker_ == separator) throw usage("null.marker=" + separator + " must differ from all separators");
  }
}

std::optional<bytes_view> line_reader::unless_null(std::string_view text) const {
  return null_marker_ == text ? std::nullopt : std::optional(as_bytes(text));
}

std::optional<std::string_view> line_reader::cut(std::string_view& rest, const std::string& separator,
                                                 std::string_view what) const {
  const auto at = rest.find(separator);
  if (at == std::string_view::npos) {
    if (ignores_errors_) return std::nullopt;
    throw failure{exit_status::failed, fmt::format("line {} has no {} '{}'; set ignore.error=true to accept such lines",
                                                   line_number_, what, separator)};
  }
  return std::exchange(rest, rest.substr(at + separator.size())).substr(0, at);
}

void line_reader::add_headers(std::string_view text) {
  for (auto pair : split_by_pattern(text, *header_pattern_)) {
    const auto name = cut(pair, header_key_separator_, "headers.key.separator");
    if (name && null_marker_ == *name)
      throw failure{exit_status::failed, fmt::format("line {} uses null.marker as a header name", line_number_)};
    headers_.push_back({name.value_or(pair), name ? unless_null(pair) : std::nullopt});
  }
}

protocol::new_record line_reader::read(std::string_view line) {
  ++line_number_;
  headers_.clear();
  const auto headers = has_headers_ ? cut(line, headers_end_, "headers.delimiter") : std::nullopt;
  const auto key = has_key_ ? cut(line, key_separator_, "key.separator") : std::nullopt;
  if (headers && null_marker_ != *headers) add_headers(*headers);
  return {{}, key ? unless_null(*key) : std::nullopt, unless_null(line), headers_};
}

}  // namespace jackdaw::cli
