#include "message_formatter.hpp"

#include <fmt/format.h>

#include <bit>
#include <charconv>
#include <cmath>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/messages/offset_commit_key.hpp"
#include "jackdaw/protocol/messages/offset_commit_value.hpp"
#include "record_properties.hpp"

namespace jackdaw::cli {
namespace {

template <class Integer>
Integer big_endian_of(bytes_view bytes) {
  if (bytes.size() != sizeof(Integer))
    throw failure{exit_status::failed,
                  fmt::format("deserialization failed: expected {} bytes, got {}", sizeof(Integer), bytes.size())};
  return load_be<Integer>(bytes.data());
}

template <class Integer>
void append_integer(std::string& out, bytes_view bytes) {
  out += std::to_string(big_endian_of<Integer>(bytes));
}

// Java's notation: always a fraction, and an exponent outside of 0.001 to 10^7.
template <class Real, class Bits>
void append_real(std::string& out, bytes_view bytes) {
  const auto value = std::bit_cast<Real>(big_endian_of<Bits>(bytes));
  if (!std::isfinite(value)) {
    out += std::isnan(value) ? "NaN" : value < 0 ? "-Infinity" : "Infinity";
    return;
  }
  const bool is_plain = value == 0 || (std::abs(value) >= Real(1e-3) && std::abs(value) < Real(1e7));
  char buffer[32];
  const auto format = is_plain ? std::chars_format::fixed : std::chars_format::scientific;
  const std::string text(buffer, std::to_chars(buffer, std::end(buffer), value, format).ptr);
  out += text.substr(0, text.find('e')) + (text.find('.') == std::string::npos ? ".0" : "");
  if (!is_plain) out += 'E' + std::to_string(std::stoi(text.substr(text.find('e') + 1)));
}

void append_unchanged(std::string& out, bytes_view bytes) { out += as_text(bytes); }

void append_boolean(std::string& out, bytes_view bytes) {
  out += big_endian_of<std::int8_t>(bytes) != 0 ? "true" : "false";
}

void append_printable(std::string& out, bytes_view bytes) {
  for (const char c : as_text(bytes))
    out +=
        c >= ' ' && c <= '~' && c != '\\' ? std::string(1, c) : fmt::format("\\x{:02X}", static_cast<unsigned char>(c));
}

auto* deserializer_of(const client_settings& properties, const std::string& key) {
  static const std::map<std::string, void (*)(std::string&, bytes_view)> built_in = {
      {"Boolean", append_boolean},
      {"ByteArray", append_unchanged},
      {"Bytes", append_printable},
      {"Double", append_real<double, std::uint64_t>},
      {"Float", append_real<float, std::uint32_t>},
      {"Integer", append_integer<std::int32_t>},
      {"Long", append_integer<std::int64_t>},
      {"Short", append_integer<std::int16_t>},
      {"String", append_unchanged},
      {"UUID", append_unchanged}};
  const auto name = setting_of(properties, key);
  if (name.empty()) return &append_unchanged;
  if (const auto encoding = setting_of(properties, key + ".encoding", "UTF-8");
      encoding != "UTF-8" && encoding != "UTF8")
    throw usage(key + ".encoding=" + encoding + " is not supported; omit it and pipe the output through iconv");
  for (const auto& [type, read] : built_in) {
    if (name == "org.apache.kafka.common.serialization." + type + "Deserializer") return read;
  }
  throw usage(key + '=' + name +
              ": cannot load Java classes; Kafka's string and numeric deserializers are built in. For values with a "
              "registered schema, use: jackdaw consume --value-format registry");
}

void print_offset_value(protocol::json_printer& json, bytes_view bytes) {
  const auto version = big_endian_of<std::int16_t>(bytes.first(std::min<std::size_t>(bytes.size(), 2)));
  const auto value = need(protocol::decode_message<protocol::offset_commit_value>(bytes.subspan(2), version));
  const auto field = [&json](std::string_view key, const auto& content) {
    json.key(key);
    json.value(content);
  };
  json.begin_object();
  field("version", version);
  json.key("data");
  json.begin_object();
  field("offset", value.offset);
  if (version >= 3) field("leaderEpoch", value.leader_epoch);
  field("metadata", value.metadata);
  field("commitTimestamp", value.commit_timestamp);
  if (version == 1) field("expireTimestamp", value.expire_timestamp);
  if (!value.topic_id.is_zero()) field("topicId", value.topic_id);
  json.end_object();
  json.end_object();
}

// Records of __consumer_offsets begin with their type; 0 and 1 are commits.
void append_commit(std::string& out, const protocol::record_view& record) {
  if (!record.key || record.key->size() < 2) return;
  const auto type = big_endian_of<std::int16_t>(record.key->first(2));
  if (type != 0 && type != 1) return;
  const auto key = need(protocol::decode_message<protocol::offset_commit_key>(record.key->subspan(2), 0));
  protocol::json_printer json;
  const auto field = [&json](std::string_view name, const auto& content) {
    json.key(name);
    json.value(content);
  };
  json.begin_object();
  json.key("key");
  json.begin_object();
  field("type", type);
  json.key("data");
  json.begin_object();
  field("group", key.group);
  field("topic", key.topic);
  field("partition", key.partition);
  json.end_object();
  json.end_object();
  json.key("value");
  record.value ? print_offset_value(json, *record.value) : json.null();
  json.end_object();
  out += json.text() + '\n';
}

}  // namespace

message_formatter::message_formatter(std::string_view name, const client_settings& properties)
    : has_timestamp_(is_true(properties, "print.timestamp")),
      has_partition_(is_true(properties, "print.partition")),
      has_offset_(is_true(properties, "print.offset")),
      has_delivery_(is_true(properties, "print.delivery")),
      has_epoch_(is_true(properties, "print.epoch")),
      has_headers_(is_true(properties, "print.headers")),
      has_key_(is_true(properties, "print.key")),
      has_value_(is_true(properties, "print.value", true)),
      column_separator_(setting_of(properties, "key.separator", "\t")),
      line_separator_(setting_of(properties, "line.separator", "\n")),
      header_separator_(setting_of(properties, "headers.separator", ",")),
      null_literal_(setting_of(properties, "null.literal", "null")),
      keys_(deserializer_of(properties, "key.deserializer")),
      values_(deserializer_of(properties, "value.deserializer")),
      headers_(deserializer_of(properties, "headers.deserializer")) {
  const std::string package = "org.apache.kafka.tools.consumer.";
  if (name == package + "NoOpMessageFormatter") {
    layout_ = layout::nothing;
  } else if (name == package + "OffsetsMessageFormatter") {
    layout_ = layout::offsets;
  } else if (!name.empty() && name != package + "DefaultMessageFormatter" &&
             name != package + "LoggingMessageFormatter") {
    throw usage(
        fmt::format("unknown formatter {}; use {}DefaultMessageFormatter, or LoggingMessageFormatter, "
                    "NoOpMessageFormatter or OffsetsMessageFormatter from the same package",
                    name, package));
  }
}

void message_formatter::append(std::string& out, const read_record& r) const {
  const auto before = out.size();
  try {
    if (layout_ == layout::columns) append_columns(out, r);
    if (layout_ == layout::offsets) append_commit(out, r.record);
  } catch (const failure& why) {
    out.resize(before);
    throw failure{exit_status::failed, fmt::format("topic '{}' partition {} offset {}: {}", r.topic,
                                                   r.partition.value(), r.record.offset.value(), why.text)};
  }
}

void message_formatter::append_part(std::string& out, deserializer read, std::optional<bytes_view> bytes) const {
  if (bytes) return read(out, *bytes);
  out += null_literal_;
}

void message_formatter::append_columns(std::string& out, const read_record& r) const {
  bool has_column = false;
  const auto column = [&]() -> std::string& {
    return std::exchange(has_column, true) ? out += column_separator_ : out;
  };
  const bool is_appended = r.time_type == protocol::timestamp_type::log_append_time;
  if (has_timestamp_)
    column() += fmt::format("{}:{}", is_appended ? "LogAppendTime" : "CreateTime", r.record.timestamp.value);
  if (has_partition_) column() += fmt::format("Partition:{}", r.partition.value());
  if (has_offset_) column() += fmt::format("Offset:{}", r.record.offset.value());
  if (has_delivery_) column() += "Delivery:" + (r.delivery_count ? std::to_string(*r.delivery_count) : "NOT_PRESENT");
  if (has_epoch_) column() += "Epoch:NOT_PRESENT";  // Kafka's console consumers hand no epoch to their formatter
  if (has_headers_) {
    column() += r.record.headers.empty() ? "NO_HEADERS" : "";
    bool has_header = false;
    for (const auto& header : r.record.headers) {
      if (std::exchange(has_header, true)) out += header_separator_;
      append_part(out.append(header.key).append(":"), headers_, header.value);
    }
  }
  if (has_key_) append_part(column(), keys_, r.record.key);
  if (has_value_) append_part(column(), values_, r.record.value);
  if (has_column) out += line_separator_;
}

}  // namespace jackdaw::cli
