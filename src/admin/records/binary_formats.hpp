// Text forms of the numbers, UUIDs and windowed keys that Kafka's own serializers write. Pure.
#pragma once

#include "jackdaw/admin/record_encoder.hpp"

namespace jackdaw::admin {

// `format` is int32, int64, float32, float64 or uuid. An error completes the sentence "The value ...".
result<std::string> scalar_text(content_format format, bytes_view bytes);
// An error completes the sentence "Invalid value: ...".
result<std::string> scalar_bytes(input_format format, std::string_view text);

struct key_window {
  std::int64_t start_ms = 0;
  std::optional<std::int64_t> end_ms{};
  std::optional<std::int32_t> sequence{};
};

// Removes the window from the end of `key`. An error completes the sentence "The key ...".
result<key_window> take_key_window(bytes_view& key, window_layout layout, std::optional<std::int64_t> size_ms);
// {"key":"a","start":"2024-05-01T10:00:00.000Z"}, with "end" and "sequence" if the window has them.
std::string windowed_key_json(std::string_view key_json, const key_window& window);

struct windowed_key_input {
  std::string_view key_json;  // as written, so that numbers stay exact
  std::string window_bytes;
};
// The inverse of windowed_key_json. Times can also be epoch milliseconds. Sets `field` to the member that is invalid.
result<windowed_key_input> parse_windowed_key(std::string_view json, window_layout layout, std::string& field);
// The content of a JSON string. Other JSON is returned unchanged.
std::string unquoted_json(std::string_view json);

}  // namespace jackdaw::admin
