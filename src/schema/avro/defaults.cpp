#include "avro/defaults.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "avro/real_text.hpp"
#include "json_text.hpp"

namespace jackdaw::schema::avro {
namespace {

namespace json = boost::json;

bool is_whole(const json::value& value, std::int64_t min, std::int64_t max) {
  return value.is_int64() && value.get_int64() >= min && value.get_int64() <= max;
}

}  // namespace

void default_checker::read_real(field& of) {
  json::value& value = *of.default_value;
  const bool is_real = of.of->kind == type_kind::float_type || of.of->kind == type_kind::double_type;
  if (!is_real || !value.is_string()) return;
  if (const auto number = real_in(view_of(value.get_string()))) value = *number;
}

result<void> default_checker::check(const type& record, const field& checked) {
  record_ = &record;
  const json::value& value = *checked.default_value;
  const bool is_right = fits(value, *checked.of);
  if (comparisons_left_ < 0)
    return fail(errc::too_large, "default values are nested too deeply in unions to validate: simplify them");
  if (is_right) return {};
  std::string text;
  write_json(text, value);
  return fail(errc::invalid_argument, fmt::format("default {} is not a valid {}", text, checked.of->branch_name()));
}

bool default_checker::fits(const json::value& value, const type& of) {
  if (--comparisons_left_ < 0) return false;
  const auto fits_element = [&](const json::value& element) { return fits(element, *of.element); };
  switch (of.kind) {
    case type_kind::null_type: return value.is_null();
    case type_kind::boolean_type: return value.is_bool();
    case type_kind::int_type: return is_whole(value, INT32_MIN, INT32_MAX);
    case type_kind::long_type: return is_whole(value, INT64_MIN, INT64_MAX);
    case type_kind::float_type:
    case type_kind::double_type: return value.is_number();
    case type_kind::bytes_type:
    case type_kind::string_type:
    case type_kind::enum_type:
    case type_kind::fixed_type: return value.is_string();
    case type_kind::array_type:
      return value.is_array() && std::all_of(value.get_array().begin(), value.get_array().end(), fits_element);
    case type_kind::map_type:
      return value.is_object() && std::all_of(value.get_object().begin(), value.get_object().end(),
                                              [&](const auto& member) { return fits_element(member.value()); });
    case type_kind::union_type:
      return std::any_of(of.branches.begin(), of.branches.end(),
                         [&](const type* branch) { return fits(value, *branch); });
    case type_kind::record_type: return fits_fields(value, of);
  }
  return false;
}

// A field's own default stands for one that the value lacks; it is checked where the field is.
bool default_checker::fits_fields(const json::value& value, const type& record) {
  if (!value.is_object() || &record == record_) return false;  // a record in its own default would have no end
  comparisons_left_ -= static_cast<std::int64_t>(record.fields.size());
  return std::all_of(record.fields.begin(), record.fields.end(), [&](const field& needed) {
    const json::value* given = value.get_object().if_contains(needed.name);
    return given == nullptr ? needed.default_value.has_value() : fits(*given, *needed.of);
  });
}

}  // namespace jackdaw::schema::avro
