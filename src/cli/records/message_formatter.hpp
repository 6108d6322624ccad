// A record as text, as the formatters and deserializers that come with Kafka print it. Pure.
#pragma once

#include "topic_reader.hpp"

namespace jackdaw::cli {

class message_formatter {
 public:
  // `name`: a Java class; empty: the default. A class that isn't built in is a failure.
  message_formatter(std::string_view name, const client_settings& properties);

  // A record that a deserializer can't read is a failure, and leaves `out` as it was.
  void append(std::string& out, const read_record& r) const;

 private:
  using deserializer = void (*)(std::string& out, bytes_view bytes);
  enum class layout { columns, nothing, offsets };

  void append_columns(std::string& out, const read_record& r) const;
  void append_part(std::string& out, deserializer read, std::optional<bytes_view> bytes) const;

  layout layout_ = layout::columns;
  bool has_timestamp_, has_partition_, has_offset_, has_delivery_, has_epoch_, has_headers_, has_key_, has_value_;
  std::string column_separator_, line_separator_, header_separator_, null_literal_;
  deserializer keys_, values_, headers_;
};

}  // namespace jackdaw::cli
