#include "avro/readable_types.hpp"

#include <charconv>
#include <span>
#include <utility>

#include "avro/logical_types.hpp"
#include "json_text.hpp"
#include "readable_text.hpp"

namespace jackdaw::schema::avro {
namespace {

struct readable_annotation {
  std::string_view name;
  type_kind on;
  readable_kind kind;
  std::int32_t scale = 0;
};
constexpr readable_annotation logical_annotations[] = {
    {"date", type_kind::int_type, readable_kind::date},
    {"time-millis", type_kind::int_type, readable_kind::time, 3},
    {"time-micros", type_kind::long_type, readable_kind::time, 6},
    {"timestamp-millis", type_kind::long_type, readable_kind::timestamp, 3},
    {"timestamp-micros", type_kind::long_type, readable_kind::timestamp, 6},
    {"timestamp-nanos", type_kind::long_type, readable_kind::timestamp, 9},
    {"local-timestamp-millis", type_kind::long_type, readable_kind::local_timestamp, 3},
    {"local-timestamp-micros", type_kind::long_type, readable_kind::local_timestamp, 6},
    {"local-timestamp-nanos", type_kind::long_type, readable_kind::local_timestamp, 9},
    {"uuid", type_kind::string_type, readable_kind::uuid},
    {"uuid", type_kind::fixed_type, readable_kind::uuid},
    {"duration", type_kind::fixed_type, readable_kind::duration, 3},
    {"big-decimal", type_kind::bytes_type, readable_kind::big_decimal},
};
constexpr readable_annotation connect_annotations[] = {
    {"org.apache.kafka.connect.data.Date", type_kind::int_type, readable_kind::date},
    {"org.apache.kafka.connect.data.Time", type_kind::int_type, readable_kind::time, 3},
    {"org.apache.kafka.connect.data.Timestamp", type_kind::long_type, readable_kind::timestamp, 3},
    {"io.debezium.time.Date", type_kind::int_type, readable_kind::date},
    {"io.debezium.time.Time", type_kind::int_type, readable_kind::time, 3},
    {"io.debezium.time.MicroTime", type_kind::long_type, readable_kind::time, 6},
    {"io.debezium.time.NanoTime", type_kind::long_type, readable_kind::time, 9},
    // Debezium uses these three for columns without a time zone.
    {"io.debezium.time.Timestamp", type_kind::long_type, readable_kind::local_timestamp, 3},
    {"io.debezium.time.MicroTimestamp", type_kind::long_type, readable_kind::local_timestamp, 6},
    {"io.debezium.time.NanoTimestamp", type_kind::long_type, readable_kind::local_timestamp, 9},
    {"io.debezium.time.MicroDuration", type_kind::long_type, readable_kind::elapsed_time, 6},
};

readable_type find_annotation(std::span<const readable_annotation> annotations, std::string_view name, type_kind on) {
  for (const readable_annotation& known : annotations)
    if (known.on == on && known.name == name) return {known.kind, known.scale};
  return {};
}

bool can_hold_decimal(const type& of) {
  return of.kind == type_kind::bytes_type ||
         (of.kind == type_kind::fixed_type && of.size > 0 && std::cmp_less_equal(of.size, decimal_bytes_max));
}

readable_type by_logical_type(const type& of) {
  const std::string_view name = logical_type_of(of);
  if (name != "decimal") return find_annotation(logical_annotations, name, of.kind);
  const auto* given = of.attributes.if_contains("scale");
  if (given != nullptr && !given->is_int64()) return {};
  const auto scale = given == nullptr ? std::optional<std::int32_t>(0) : decimal_scale_in(*given);
  if (!scale || !can_hold_decimal(of)) return {};
  return {readable_kind::decimal, *scale, of.attributes.at("precision").get_int64()};
}

readable_type by_connect_name(const type& of) {
  const auto* given = of.attributes.if_contains("connect.name");
  const std::string_view name =
      given != nullptr && given->is_string() ? view_of(given->get_string()) : std::string_view(of.name.full());
  if (name == variable_scale_decimal_name) {
    const bool has_layout = of.fields.size() == 2 && of.fields[0].of->kind == type_kind::int_type &&
                            of.fields[1].of->kind == type_kind::bytes_type;
    return {has_layout ? readable_kind::variable_scale_decimal : readable_kind::plain};
  }
  if (name != connect_decimal_name) return connect_time_type(name, of.kind);
  const auto* parameters = of.attributes.if_contains("connect.parameters");
  if (parameters == nullptr || !parameters->is_object() || !can_hold_decimal(of)) return {};
  const auto* parameter = parameters->get_object().if_contains("scale");
  const auto scale = parameter == nullptr ? std::nullopt : decimal_scale_in(*parameter);
  return scale ? readable_type{readable_kind::decimal, *scale} : readable_type{};
}

}  // namespace

std::optional<std::int32_t> decimal_scale_in(const boost::json::value& value) {
  if (value.is_int64() && std::in_range<std::int32_t>(value.get_int64()))
    return static_cast<std::int32_t>(value.get_int64());
  if (!value.is_string()) return std::nullopt;
  const std::string_view text = view_of(value.get_string());
  std::int32_t scale = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), scale);
  return failure == std::errc() && end == text.data() + text.size() ? std::optional(scale) : std::nullopt;
}

readable_type connect_time_type(std::string_view name, type_kind on) {
  return find_annotation(connect_annotations, name, on);
}

readable_type readable_type_of(const type& of) {
  if (of.attributes.empty() && of.kind != type_kind::record_type) return {};
  const readable_type logical = by_logical_type(of);
  return logical.kind != readable_kind::plain ? logical : by_connect_name(of);
}

}  // namespace jackdaw::schema::avro
