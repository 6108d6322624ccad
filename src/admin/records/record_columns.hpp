// Extracts the text of fields, for the columns of a table or a CSV file.
#pragma once

#include <span>

#include "json_scan.hpp"
#include "record_formatter.hpp"

namespace jackdaw::admin {

// `path` in the text of a key or value, with the naming rules of its format.
json_path path_in(const part_text& text, std::string_view path) noexcept;
// Whether the whole text is a JSON value rather than plain text.
bool is_json_content(const part_text& text);

// One entry for each field, from the untruncated key and value. Decodes each of them at most once.
// A string is returned without quotes, binary content as hex, and other values as JSON. A path that matches several
// array elements returns a JSON array. Nothing: the field is missing or null. A repeated header returns its last value.
// Text over `bytes_max` is truncated and ends with an ellipsis. The caller reserves the memory of the result.
std::vector<std::optional<std::string>> extract_columns(record_formatter& formatter, partition_id partition,
                                                        const protocol::record_view& record,
                                                        std::span<const record_field> fields, std::size_t bytes_max);

// The `bytes_max` of a page's columns, which share record_formats::text_bytes_max.
std::size_t column_bytes_max(const scan_request& request) noexcept;

}  // namespace jackdaw::admin
