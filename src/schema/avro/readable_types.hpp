// Avro's logical types, and the annotations of Kafka Connect and Debezium, as the readable JSON style uses them.
#pragma once

#include <cstdint>
#include <optional>

#include "avro/types.hpp"

namespace jackdaw::schema::avro {

enum class readable_kind : std::uint8_t {
  plain,
  decimal,
  big_decimal,             // bytes that contain the unscaled value and the scale
  variable_scale_decimal,  // a record of the scale and the unscaled value
  uuid,
  duration,  // months, days and milliseconds
  elapsed_time,
  date,
  time,
  timestamp,
  local_timestamp,
};

struct readable_type {
  readable_kind kind = readable_kind::plain;
  std::int32_t scale = 0;  // digits after the point, of a decimal or of seconds
  std::optional<std::int64_t> precision{};

  bool is_decimal() const noexcept {
    return kind == readable_kind::decimal || kind == readable_kind::big_decimal ||
           kind == readable_kind::variable_scale_decimal;
  }
};

// A type with an unknown or invalid annotation is plain.
readable_type readable_type_of(const type& of);

inline constexpr std::string_view connect_decimal_name = "org.apache.kafka.connect.data.Decimal";
inline constexpr std::string_view variable_scale_decimal_name = "io.debezium.data.VariableScaleDecimal";
// Plain unless `name` is a date, a time or a duration of Kafka Connect or Debezium that is stored as `on`.
readable_type connect_time_type(std::string_view name, type_kind on);
// Also accepts a string, because Kafka Connect writes parameters as strings.
std::optional<std::int32_t> decimal_scale_in(const boost::json::value& value);

// Whether the union consists of null and one other type.
inline bool is_optional(const type& of) noexcept {
  return of.branches.size() == 2 &&
         (of.branches[0]->kind == type_kind::null_type || of.branches[1]->kind == type_kind::null_type);
}

}  // namespace jackdaw::schema::avro
