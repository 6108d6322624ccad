// How consume prints a record.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/protocol/json_printer.hpp"
#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::cli {

// A text with placeholders: %t topic, %p partition, %o offset, %k key, %v or %s value, %h headers, %T timestamp in
// milliseconds, %D timestamp as date and time, %K and %S sizes of key and value (-1 for null), %% a percent sign;
// and escapes as in \n.
class record_format {
 public:
  static result<record_format> parse(std::string_view text, std::string null_text);

  void append(std::string& out, std::string_view topic, partition_id partition,
              const protocol::record_view& record) const;

 private:
  struct piece {
    char placeholder = 0;  // 0: the literal
    std::string literal;
  };
  std::vector<piece> pieces_;
  std::string null_text_;
};

// A decoded key or value.
struct registered_json {
  std::string json;
  std::optional<std::int32_t> schema_id = {};
  bool is_string = false;        // `json` is plain text, such as a UUID, and needs quotes in JSON output
  std::string_view format = {};  // without it, an import would take hex or a number for the stored text
};
struct registered_parts {
  std::optional<registered_json> key = {};
  std::optional<registered_json> value = {};
};

// One JSON object without line end: topic, partition, offset, timestamp, key, value, headers. Bytes that aren't UTF-8
// come as key_base64, value_base64; what `registered` has comes as JSON, with key_schema_id and value_schema_id, or
// else key_format and value_format.
void append_json(std::string& out, std::string_view topic, partition_id partition, const protocol::record_view& record,
                 const registered_parts& registered = {});

// The members `key`, or `key`_base64 when the bytes aren't UTF-8.
void print_bytes(protocol::json_printer& out, const std::string& key, const std::optional<bytes_view>& bytes);

}  // namespace jackdaw::cli
