// Reads and searches a topic in bounded steps. All state between steps is in the cursor, so any node can continue.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/record_conditions.hpp"
#include "jackdaw/admin/record_memory.hpp"
#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "jackdaw/schema/schema.hpp"

namespace jackdaw::admin {

class registry_client;

// Numbers are big-endian, as Kafka's serializers write them. `protobuf` is a message of record_formats::proto_file.
enum class requested_format {
  automatic,
  text,
  json,
  registry,
  hex,
  base64,
  int32,
  int64,
  float32,
  float64,
  uuid,
  protobuf
};
enum class content_format {
  text,
  json,
  avro,
  protobuf,
  json_schema,
  hex,
  base64,
  int32,
  int64,
  float32,
  float64,
  uuid,
  windowed
};

// As in JSON output: "json_schema", "float".
std::string_view content_format_name(content_format format) noexcept;

// What Kafka Streams appends to a key. Times are 8 bytes, and the sequence number is 4.
enum class window_layout {
  none,
  time,            // the start
  time_changelog,  // the start and a sequence number
  session,         // the end and the start
};

struct record_formats {
  requested_format key = requested_format::automatic;
  requested_format value = requested_format::automatic;
  std::size_t text_bytes_max = 0;  // for each of the key, the value and all headers
  schema::json_style style = schema::json_style::raw;
  window_layout key_window = window_layout::none;  // with a window, `key` is the format of the inner key
  std::optional<std::int64_t> window_size_ms{};    // gives time windows their end
  std::string proto_file{};                        // the text of a .proto file
  std::string key_message{};                       // in `proto_file`; required if that has several messages
  std::string value_message{};
  const registry_client* registry = nullptr;  // null: the built-in registry, which requires a client inside a node
};

// A key or value that is not null.
struct record_content {
  std::string text;
  content_format format = content_format::text;
  std::size_t size = 0;  // of the original bytes
  bool is_truncated = false;
  std::optional<std::int32_t> schema_id{};
  std::optional<std::string> fallback_reason{};
  std::optional<std::string> message{};  // the full name of a Protobuf message
  bool is_malformed = false;             // with `fallback_reason`: the bytes are invalid, rather than not decoded
};

struct formatted_header {
  std::string key;
  std::optional<record_content> value;
  bool is_key_truncated = false;
};

enum class dead_letter_kind { share_group, schema_validation, connect, streams, spring, spring_cloud_stream, quarkus };

// What a dead-letter record's headers claim. Any producer can write such headers.
struct dead_letter_source {
  dead_letter_kind kind{};
  std::string topic;
  std::optional<partition_id> partition{};
  std::optional<offset> at{};
  std::optional<std::string> reason{};
  bool has_copy = true;  // of the key and the value
};
std::optional<dead_letter_source> find_dead_letter_source(const protocol::record_view& record);
bool is_dead_letter_header(std::string_view key) noexcept;

// `open`: at or after the last stable offset, so the outcome is not visible yet.
enum class record_transaction { committed, aborted, open };

struct formatted_record {
  partition_id partition;
  offset at;
  std::int64_t timestamp = 0;
  std::optional<record_content> key{};
  std::optional<record_content> value{};
  std::vector<formatted_header> headers{};
  std::size_t header_count = 0;
  std::optional<dead_letter_source> dead_letter{};
  std::optional<record_transaction> transaction{};    // only read_record sets it
  std::vector<std::optional<std::string>> columns{};  // by scan_request::columns; nothing: no such field
};

// A record must meet all conditions. They are case-sensitive, and apply to decoded keys and values.
struct record_filter {
  std::optional<std::string> text{};  // occurs in the key, the value or a header
  std::optional<std::string> key{};   // equals the key
  std::optional<std::string> header{};
  std::optional<std::string> header_value{};
  std::optional<std::string> field{};  // a path in the JSON value: "customer.id"
  std::optional<std::string> field_value{};
  bool is_malformed = false;  // the value is invalid in the requested format; by default, its schema or else JSON
  std::vector<record_condition> conditions{};
  condition_match match = condition_match::all;  // among `conditions`
  // Bounds on the timestamp, as parse_time_ms accepts them. "-1h" is relative to the first step of the scan. They do
  // not limit the offsets that are read: scan_start does that.
  std::optional<std::string> from_time{};  // inclusive
  std::optional<std::string> to_time{};    // exclusive

  bool is_empty() const noexcept {
    return !text && !key && !header && !header_value && !field && !is_malformed && conditions.empty() && !from_time &&
           !to_time;
  }
};

enum class record_order { newest_first, oldest_first };

struct scan_start {
  record_order order = record_order::newest_first;
  std::optional<std::int64_t> at{};  // an offset, inclusive
  std::optional<std::int64_t> timestamp{};
  bool is_read_committed = true;
};

struct scan_request {
  std::string topic;
  std::string cursor{};  // overrides `start` and `partitions`
  scan_start start{};
  std::vector<partition_id> partitions{};  // empty: all
  record_filter filter{};
  record_formats formats{};
  std::size_t limit = 0;
  std::vector<record_field> columns{};
};

// Offsets that were deleted before the scan reached them, or that cannot be read.
struct skipped_records {
  partition_id partition;
  offset first;
  offset last;
  std::string reason;
};

struct scan_page {
  std::vector<formatted_record> records;
  std::vector<skipped_records> skipped;
  std::vector<partition_id> unavailable;  // these stay in the cursor
  std::optional<std::string> next_cursor;
  std::optional<std::string> tail_cursor;  // on the first page: follows the records that are produced later
  bool has_more = false;                   // in available partitions
  bool is_ordered = true;                  // false: time ran out before all partitions were compared
  std::size_t partition_count = 0;
  std::int64_t scanned_records = 0;
  std::int64_t scanned_bytes = 0;  // uncompressed
  std::int64_t scanned_offsets = 0;
  std::int64_t remaining_offsets = 0;
  std::int64_t unstable_offsets = 0;  // on the first page: between the last stable offsets and the high watermarks
  std::int64_t undecoded_values = 0;  // have a schema ID, but were searched as bytes
  std::optional<std::string> undecoded_reason;
  std::vector<tested_condition> tested_conditions;
};

// Pages return each matching record once, in offset order within a partition, and merge partitions by timestamp.
// Throws failure_kind::already_exists if the topic was recreated after the cursor was issued.
scan_page scan_records(net::client& client, const scan_request& request, record_memory& memory, omissions& omitted);

struct record_address {
  std::string topic;
  partition_id partition;
  offset at;
};

struct record_origin {
  protocol::codec codec{};
  std::optional<record_transaction> transaction{};
};

// Calls `use` once, or throws. Also finds the records of open and aborted transactions.
void with_record(net::client& client, const record_address& address, record_memory& memory,
                 const std::function<void(const protocol::record_view&, const record_origin&)>& use);
formatted_record read_record(net::client& client, const record_address& address, const record_formats& formats,
                             record_memory& memory);

}  // namespace jackdaw::admin
