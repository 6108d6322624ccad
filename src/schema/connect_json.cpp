#include "jackdaw/schema/connect_json.hpp"

#include <algorithm>
#include <utility>

#include "avro/readable_values.hpp"
#include "json_text.hpp"
#include "readable_text.hpp"

namespace jackdaw::schema {
namespace {

// Null unless `object` is an object with that member.
const boost::json::value& connect_member(const boost::json::value& object, std::string_view name) {
  static const boost::json::value absent;
  const auto* found = object.is_object() ? object.get_object().if_contains(name) : nullptr;
  return found != nullptr ? *found : absent;
}

std::string_view connect_string(const boost::json::value& value) {
  return value.is_string() && !spelling_of(value) ? view_of(value.get_string()) : std::string_view();
}

std::optional<std::string> connect_decimal_text(const boost::json::value& unscaled, std::int64_t scale) {
  const auto bytes = parse_base64(connect_string(unscaled));
  if (!bytes || !std::in_range<std::int32_t>(scale)) return std::nullopt;
  return decimal_text(as_bytes(*bytes), static_cast<std::int32_t>(scale));
}

std::optional<std::string> connect_logical_text(const boost::json::value& schema, const boost::json::value& value) {
  const auto name = connect_string(connect_member(schema, "name"));
  if (name == avro::variable_scale_decimal_name) {
    const auto& scale = connect_member(value, "scale");
    return scale.is_int64() ? connect_decimal_text(connect_member(value, "value"), scale.get_int64()) : std::nullopt;
  }
  if (name == avro::connect_decimal_name) {
    const auto scale = avro::decimal_scale_in(connect_member(connect_member(schema, "parameters"), "scale"));
    return scale ? connect_decimal_text(value, *scale) : std::nullopt;
  }
  if (!value.is_int64()) return std::nullopt;
  const bool is_long = connect_string(connect_member(schema, "type")) == "int64";
  if (!is_long && !std::in_range<std::int32_t>(value.get_int64())) return std::nullopt;
  const auto type = avro::connect_time_type(name, is_long ? avro::type_kind::long_type : avro::type_kind::int_type);
  return avro::readable_integer(type, value.get_int64());
}

// `budget` bounds the work and the added text, because each element of an array repeats its whole schema.
void convert_connect_value(const boost::json::value& schema, boost::json::value& value, std::int64_t& budget) {
  if (budget < 0 || !schema.is_object()) return;
  if (const auto text = connect_logical_text(schema, value)) {
    budget -= std::ssize(*text);
    value.emplace_string().assign(*text);
  } else if (value.is_array()) {
    for (auto& element : value.get_array()) convert_connect_value(connect_member(schema, "items"), element, budget);
  } else if (const auto* fields = connect_member(schema, "fields").if_array(); fields != nullptr && value.is_object()) {
    budget -= std::ssize(*fields);
    for (const auto& field : *fields) {
      auto* member = value.get_object().if_contains(connect_string(connect_member(field, "field")));
      if (member != nullptr) convert_connect_value(field, *member, budget);
    }
  } else if (value.is_object()) {
    for (auto& entry : value.get_object())
      convert_connect_value(connect_member(schema, "values"), entry.value(), budget);
  }
}

}  // namespace

bool may_have_connect_logical_types(std::string_view json) noexcept {
  const auto has = [](std::string_view text, std::string_view part) {
    return text.find(part) != std::string_view::npos;
  };
  const auto start = json.substr(0, 32);
  return (has(start, "\"schema\"") || has(start, "\"payload\"")) &&
         (has(json, "org.apache.kafka.connect.data.") || has(json, "io.debezium."));
}

std::optional<std::string> readable_connect_json(std::string_view json) {
  constexpr std::size_t depth_max = 128;
  auto envelope = read_exact_json(json, depth_max);
  auto* payload = envelope && envelope->is_object() ? envelope->get_object().if_contains("payload") : nullptr;
  if (payload == nullptr) return std::nullopt;
  std::int64_t budget = 8 * std::ssize(json);
  convert_connect_value(connect_member(*envelope, "schema"), *payload, budget);
  if (budget < 0) return std::nullopt;
  std::string out;
  write_json(out, *envelope);
  return out;
}

}  // namespace jackdaw::schema
