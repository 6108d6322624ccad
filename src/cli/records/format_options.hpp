// The options that select the formats of keys and values, for produce, consume and record.
#pragma once

#include "jackdaw/admin/record_encoder.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

// Each member is empty if its option is not given.
struct format_options {
  std::string key;
  std::string value;
  std::string style;
  std::string proto;
  std::string message;
  std::string key_message;
  std::string window;
  std::string window_size;

  bool operator==(const format_options&) const = default;
};

void declare_formats(command verb, format_options& o, std::string_view style_help);
// The default formats are automatic, and the default style is readable. The caller sets the registry.
record_formats record_formats_of(const format_options& o);
// Without a text. The automatic format becomes `text`.
record_input record_input_of(protocol::record_part part, const record_formats& formats);
// The CLI shares its memory with no other caller, so this limit only stops records that expand without bound.
record_memory cli_record_memory();

// Converts input to the bytes of a key or value. An error names the invalid field.
using part_writer = std::function<result<std::vector<std::byte>>(std::string_view)>;

struct writer_schema {
  std::string named;  // --schema or --key-schema
  std::string type;   // the word of --value
};
// Empty if the input is produced unchanged. Registers a schema that is given as a file.
part_writer make_part_writer(context& ctx, const std::string& topic, protocol::record_part part,
                             const format_options& o, const writer_schema& with);

}  // namespace jackdaw::cli
