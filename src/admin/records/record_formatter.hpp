// Converts records to text of a bounded size.
#pragma once

#include "jackdaw/admin/records.hpp"
#include "jackdaw/admin/registered_values.hpp"

namespace jackdaw::admin {

// UTF-8 without control characters other than whitespace.
bool is_printable_text(std::string_view bytes) noexcept;
// Ignores whitespace. Nothing if `text` is not pairs of hexadecimal digits.
std::optional<std::string> bytes_from_hex(std::string_view text);

// errc::too_large if the JSON needs more memory than is available.
result<std::string> convert_within_budget(const schema::parsed_schema& with, bytes_view value, schema::json_style style,
                                          record_memory& memory);
// Reserves the memory of schemas while they are parsed.
schema::memory_charge schema_charge(record_memory& memory);
// Throws a failure if the text is empty, invalid or too large.
schema::schema_ptr parse_proto_file(std::string_view text, record_memory& memory);
// Throws invalid_record_input if `message` is empty and the file has several top-level messages.
void require_message_name(const schema::parsed_schema& file, std::string_view message, protocol::record_part part);

// The complete text of a key or value.
struct part_text {
  std::string_view original{};
  // Nothing if the bytes are their own text, are shown as hex, or failed to decode.
  std::optional<std::string> decoded{};
  content_format format =
      content_format::text;  // of `decoded`, which is JSON except for base64, uuid, NaN and Infinity
  std::optional<std::int32_t> schema_id{};
  std::optional<std::string> message{};
  bool has_avro_unions = false;  // `decoded` can wrap values in objects, as in {"string": "a"}
  std::string why_not{};         // set if decoding failed: "has 3 bytes, but an int32 has 4"
  bool is_invalid = false;       // the bytes are at fault, rather than permissions, limits or the registry
  // Set instead of `why_not` if the bytes only resemble a schema ID. They are then their own text.
  std::string failed_guess{};

  std::string_view text() const noexcept { return decoded ? std::string_view(*decoded) : original; }
  // Decoding can take much longer than the size of the bytes suggests.
  bool used_decoder() const noexcept { return decoded || !why_not.empty(); }
};

class record_formatter {
 public:
  // Throws a failure if the formats are invalid, such as a .proto file with a syntax error.
  record_formatter(net::client& client, std::string topic, const record_formats& formats, record_memory& memory);

  formatted_record format(partition_id partition, const protocol::record_view& record);
  // For plain text, this copies nothing and sends no request. The result points into `bytes`.
  part_text text_of(protocol::record_part part, bytes_view bytes, const protocol::record_headers& headers);
  // For the fields of plain JSON: Kafka Connect's envelope with readable logical types. A record is never displayed
  // like this, because writing that text back would corrupt it.
  part_text readable_envelope(protocol::record_part part, std::string_view bytes);
  // `value` is the result of text_of. With the automatic format, a value without a schema ID is malformed if it is not
  // JSON, or if the subject TOPIC-value has an Avro or Protobuf schema.
  bool is_malformed(const part_text& value);
  // Set once is_malformed has needed the subject and could not read it. Malformed values may then have been missed.
  const std::optional<std::string>& subject_error() const noexcept { return subject_error_; }

  // Of the inner key, if the key has a window.
  requested_format format_of(protocol::record_part part) const noexcept {
    return part == protocol::record_part::key ? formats_.key : formats_.value;
  }

 private:
  using subject_lookup = outcome<std::optional<std::string>>;  // the type; nothing if the subject does not exist

  // Nothing if the format or the bytes do not call for the registry.
  std::optional<decoded_value> decode(protocol::record_part part, bytes_view bytes,
                                      const protocol::record_headers& headers);
  part_text text_without_window(protocol::record_part part, bytes_view bytes, const protocol::record_headers& headers);
  part_text windowed_text(bytes_view bytes, const protocol::record_headers& headers);
  part_text proto_text(protocol::record_part part, bytes_view bytes);
  record_content format_part(protocol::record_part part, bytes_view bytes, const protocol::record_headers& headers);
  void load_proto_message(protocol::record_part part, const std::string& message);
  bool is_failed_guess(protocol::record_part part, bytes_view bytes, const protocol::record_headers& headers,
                       const decoded_value& failed);
  const subject_lookup& subject_type(protocol::record_part part);
  bool requires_schema_id();

  const net::client& client_;
  std::string topic_;
  record_formats formats_;
  record_memory& memory_;

  registry_client registry_;
  registered_decoder decoder_;
  std::array<std::size_t, 2> failed_lookups_{};  // by record_part
  schema::schema_ptr proto_;
  std::size_t kept_schema_bytes_ = 0;                       // reserved for schemas outside `decoder_`, such as `proto_`
  std::array<std::vector<std::byte>, 2> proto_prefixes_{};  // the message indexes, by record_part
  std::array<std::optional<subject_lookup>, 2> subject_types_{};  // by record_part
  std::optional<std::string> subject_error_;
};

}  // namespace jackdaw::admin
