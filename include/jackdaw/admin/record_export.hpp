// Exports a search as a file, in bounded steps. docs/reference/record-formats.md describes the file formats.
#pragma once

#include "jackdaw/admin/records.hpp"

namespace jackdaw::admin {

enum class record_file_format { json_lines, csv };

// The caller must report `skipped` and `unavailable`, because the file lacks those records. `records` is empty.
struct export_chunk : scan_page {
  std::string text;  // complete rows in UTF-8; the first chunk of a CSV file starts with a BOM and the header
  std::int64_t exported_records = 0;
  std::int64_t encoded_as_bytes = 0;  // rows that hold the bytes of a key or value, because decoding failed
  std::optional<std::string> encoded_as_bytes_reason;
};

// Returns about a megabyte. Repeat the request with `next_cursor` while `has_more` is true, and concatenate the texts.
// `search.columns` adds field columns to a CSV file. `search.limit` and `search.formats.text_bytes_max` are ignored.
// Use record_order::oldest_first for a file that will be imported, because an import writes in the order of the file.
export_chunk export_records(net::client& client, scan_request search, record_file_format format, record_memory& memory,
                            omissions& omitted);

// One record as a JSON Lines row, with its line break. Nothing is decoded, so an import writes the same bytes without a
// schema registry. An empty topic and a missing partition are omitted.
std::string export_raw_record(std::string_view topic, std::optional<partition_id> partition,
                              const protocol::record_view& record);

}  // namespace jackdaw::admin
