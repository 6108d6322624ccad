#include "avro/value_writer.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "avro/byte_text.hpp"
#include "avro/json_numbers.hpp"
#include "avro/limits.hpp"
#include "avro/readable_values.hpp"
#include "avro/value_fault.hpp"
#include "json_text.hpp"

namespace jackdaw::schema::avro {
namespace {

namespace json = boost::json;

enum class input_style : std::uint8_t {
  raw,
  unambiguous_raw,
  readable,
  field_default,  // raw, but a union value has no wrapper object
};

class value_writer {
 public:
  explicit value_writer(input_style style, std::size_t cost_max = SIZE_MAX) : style_(style), cost_max_(cost_max) {}

  result<std::vector<std::byte>> write_whole(const type& of, const json::value& value, std::string& path);

 private:
  // All that write return whether they could; if not, fault_ says why.
  bool write(const type& of, const json::value& value);
  bool write_part(const type& of, const json::value& value);
  bool write_whole_number(const type& of, const json::value& value);
  template <class Real>
  bool write_real(const type& of, const json::value& value);
  bool write_text(const type& of, const json::value& value);
  bool write_readable_bytes(const type& of, const json::value& value);
  bool write_bytes(const type& of, std::string_view bytes);
  bool write_scaled_decimal(const type& of, const json::value& value);
  bool write_symbol(const type& of, const json::value& value);
  bool write_first_matching_branch(const type& of, const json::value& value);
  bool write_omitted(const field& part);
  bool write_union(const type& of, const json::value& value);
  bool write_record(const type& of, const json::value& value);
  bool write_array(const type& of, const json::value& value);
  bool write_map(const type& of, const json::value& value);

  bool unfit(const type& of, const json::value& value);
  bool reject(const json::value& value, std::string_view reason);
  bool is_too_large() const noexcept { return out_.size() + default_cost_ > cost_max_; }
  void put_long(std::int64_t number);
  void put(bytes_view bytes) { out_.insert(out_.end(), bytes.begin(), bytes.end()); }
  void put_sized(std::string_view bytes) {
    put_long(static_cast<std::int64_t>(bytes.size()));
    put(as_bytes(bytes));
  }

  input_style style_;
  std::size_t cost_max_;          // of the output and the defaults together
  std::size_t default_cost_ = 0;  // values and characters of defaults that were visited
  std::optional<std::string_view> unknown_field_;
  std::vector<std::byte> out_;
  int depth_ = 0;
  value_fault fault_;
};

result<std::vector<std::byte>> value_writer::write_whole(const type& of, const json::value& value, std::string& path) {
  constexpr std::size_t path_bytes_max = 4096;
  if (write(of, value)) return std::move(out_);
  path = fault_.path(path_bytes_max);
  if (unknown_field_) path += (path.empty() ? "" : ".") + shortened(std::string(*unknown_field_), path_bytes_max);
  return fault_.as_error(is_too_large() ? errc::too_large : errc::invalid_argument);
}

bool value_writer::unfit(const type& of, const json::value& value) {
  if (style_ == input_style::field_default) return false;  // write_omitted reports the error.
  return reject(value, fmt::format("is not a valid {}", of.branch_name()));
}

bool value_writer::reject(const json::value& value, std::string_view reason) {
  constexpr std::size_t shown_bytes_max = 100;
  std::string text;
  write_json(text, value);
  return fault_.note(fmt::format("{} {}", shortened(std::move(text), shown_bytes_max), reason));
}

void value_writer::put_long(std::int64_t number) {
  std::uint64_t bits = (static_cast<std::uint64_t>(number) << 1) ^ static_cast<std::uint64_t>(number >> 63);
  for (; bits >= 0x80; bits >>= 7) out_.push_back(static_cast<std::byte>((bits & 0x7f) | 0x80));
  out_.push_back(static_cast<std::byte>(bits));
}

bool value_writer::write(const type& of, const json::value& value) {
  if (depth_ >= value_depth_max)
    return fault_.note(fmt::format("values are nested deeper than {} levels", value_depth_max));
  if (style_ == input_style::field_default) default_cost_ += 1 + (value.is_string() ? value.get_string().size() : 0);
  if (is_too_large()) return fault_.note("the encoded value is too large");
  ++depth_;
  const bool is_written = write_part(of, value);
  --depth_;
  return is_written;
}

bool value_writer::write_part(const type& of, const json::value& value) {
  switch (of.kind) {
    case type_kind::null_type: return value.is_null() || unfit(of, value);
    case type_kind::boolean_type:
      if (!value.is_bool()) return unfit(of, value);
      out_.push_back(static_cast<std::byte>(value.get_bool()));
      return true;
    case type_kind::int_type:
    case type_kind::long_type: return write_whole_number(of, value);
    case type_kind::float_type: return write_real<float>(of, value);
    case type_kind::double_type: return write_real<double>(of, value);
    case type_kind::bytes_type:
    case type_kind::string_type:
    case type_kind::fixed_type: return write_text(of, value);
    case type_kind::array_type: return write_array(of, value);
    case type_kind::map_type: return write_map(of, value);
    case type_kind::union_type: return write_union(of, value);
    case type_kind::record_type: return write_record(of, value);
    case type_kind::enum_type: return write_symbol(of, value);
  }
  return fault_.note("unknown type");
}

bool value_writer::write_whole_number(const type& of, const json::value& value) {
  if (style_ == input_style::field_default && !value.is_int64()) return false;  // 1.0 selects a union's double.
  auto number = whole_number_in(value);
  if (const auto text = style_ == input_style::readable ? string_in(value) : std::nullopt) {
    const readable_type as = readable_type_of(of);
    if (as.kind == readable_kind::plain) return unfit(of, value);
    const auto parsed = parse_readable_integer(as, *text);
    if (!parsed) return reject(value, "is invalid: " + parsed.error().detail);
    number = *parsed;
  }
  if (!number || (of.kind == type_kind::int_type && !std::in_range<std::int32_t>(*number))) return unfit(of, value);
  put_long(*number);
  return true;
}

template <class Real>
bool value_writer::write_real(const type& of, const json::value& value) {
  const std::optional<Real> number = real_number_in<Real>(value);
  if (!number) return unfit(of, value);
  put({reinterpret_cast<const std::byte*>(&*number), sizeof(Real)});
  return true;
}

bool value_writer::write_text(const type& of, const json::value& value) {
  if (style_ == input_style::readable && of.kind != type_kind::string_type) return write_readable_bytes(of, value);
  const auto text = string_in(value);
  if (!text) return unfit(of, value);
  if (of.kind == type_kind::string_type) return put_sized(*text), true;
  if (style_ == input_style::unambiguous_raw && is_ambiguous(readable_type_of(of), *text))
    return reject(value, "could be raw bytes or a readable value: specify the JSON style as raw or readable");
  const auto bytes = bytes_of_text(*text);
  if (!bytes) return fault_.note("a bytes value must contain only characters up to U+00FF");
  return write_bytes(of, *bytes);
}

bool value_writer::write_readable_bytes(const type& of, const json::value& value) {
  readable_type as = readable_type_of(of);
  const json::value* given = &value;
  if (as.is_decimal() && value.is_object() && value.get_object().size() == 1 &&
      value.get_object().contains(base64_member)) {
    given = &value.get_object().begin()->value();
    as = {};
  }
  if (as.kind == readable_kind::big_decimal) return write_scaled_decimal(of, value);
  // Any other JSON value gets the error of a malformed string, which describes the expected form.
  const std::string text = as.is_decimal() ? decimal_spelling_in(*given) : std::string(string_in(*given).value_or("?"));
  const auto bytes = parse_readable_bytes(as, of, text);
  return bytes ? write_bytes(of, *bytes) : reject(value, "is invalid: " + bytes.error().detail);
}

bool value_writer::write_bytes(const type& of, std::string_view bytes) {
  // As value_reader has it: bytes that are the whole value are written without their length.
  if (of.kind == type_kind::bytes_type && depth_ > 1) return put_sized(bytes), true;
  if (of.kind == type_kind::fixed_type && bytes.size() != static_cast<std::size_t>(of.size))
    return fault_.note(fmt::format("{} requires {} bytes, not {}", of.name.full(), of.size, bytes.size()));
  put(as_bytes(bytes));
  return true;
}

// Writes a VariableScaleDecimal record or a big-decimal.
bool value_writer::write_scaled_decimal(const type& of, const json::value& value) {
  const auto number = parse_scaled_decimal(decimal_spelling_in(value));
  if (!number) return reject(value, "is invalid: " + number.error().detail);
  if (of.kind == type_kind::record_type) return put_long(number->scale), put_sized(number->unscaled), true;
  value_writer inner(style_);
  inner.put_sized(number->unscaled);
  inner.put_long(number->scale);
  return write_bytes(of, as_text(inner.out_));
}

bool value_writer::write_symbol(const type& of, const json::value& value) {
  const auto position = value.is_string() ? of.positions.find(view_of(value.get_string())) : std::nullopt;
  if (!position) return unfit(of, value);
  put_long(*position);
  return true;
}

bool value_writer::write_first_matching_branch(const type& of, const json::value& value) {
  const std::size_t start = out_.size();
  for (std::size_t i = 0; i < of.branches.size(); ++i) {
    put_long(static_cast<std::int64_t>(i));
    if (write(*of.branches[i], value)) return true;
    if (is_too_large()) return false;
    out_.resize(start);
  }
  return false;
}

bool value_writer::write_union(const type& of, const json::value& value) {
  if (style_ == input_style::field_default) return write_first_matching_branch(of, value);
  if (style_ == input_style::readable && is_optional(of)) {
    const bool is_first = value.is_null() == (of.branches[0]->kind == type_kind::null_type);
    put_long(is_first ? 0 : 1);
    return write(*of.branches[is_first ? 0 : 1], value);
  }
  const bool is_named_branch = value.is_object() && value.get_object().size() == 1;
  if (!value.is_null() && !is_named_branch)
    return fault_.note(R"(a union value must be null or an object such as {"string": "a"}, whose key is the branch)");
  std::string_view branch = name_of(type_kind::null_type);
  if (is_named_branch) branch = value.get_object().begin()->key();
  const auto position = of.positions.find(branch);
  if (!position) return fault_.note(fmt::format("the union has no branch '{}'", branch));
  put_long(*position);
  return write(*of.branches[*position], value.is_null() ? value : value.get_object().begin()->value());
}

bool value_writer::write_omitted(const field& part) {
  if (style_ == input_style::raw || style_ == input_style::unambiguous_raw)
    return fault_.note("missing value (defaults apply only when reading older data)");
  if (!part.default_value) return fault_.note("missing value (the field has no default)");
  const input_style outer = std::exchange(style_, input_style::field_default);
  const bool is_written = write(*part.of, *part.default_value);
  style_ = outer;
  return is_written ||
         fault_.note(is_too_large() ? "the encoded value is too large" : "missing value (the default is invalid)");
}

bool value_writer::write_record(const type& of, const json::value& value) {
  if (style_ == input_style::readable && !value.is_object() && readable_type_of(of).is_decimal())
    return write_scaled_decimal(of, value);
  if (!value.is_object()) return unfit(of, value);
  const json::object& members = value.get_object();
  // Unknown fields come first, because a misspelled name would otherwise be reported as another, missing field.
  if (style_ != input_style::field_default) {
    for (const json::key_value_pair& member : members) {
      if (of.positions.find(member.key())) continue;
      unknown_field_ = std::string_view(member.key());
      return fault_.note(fmt::format("{} has no field '{}'", of.name.full(), *unknown_field_));
    }
  }
  for (const field& part : of.fields) {
    const json::value* given = members.if_contains(part.name);
    if (!(given == nullptr ? write_omitted(part) : write(*part.of, *given))) return fault_.within(part);
  }
  return true;
}

// One block with all elements, then an empty one.
bool value_writer::write_array(const type& of, const json::value& value) {
  if (!value.is_array()) return unfit(of, value);
  const json::array& elements = value.get_array();
  if (!elements.empty()) put_long(static_cast<std::int64_t>(elements.size()));
  for (std::size_t i = 0; i < elements.size(); ++i)
    if (!write(*of.element, elements[i])) return fault_.within_element(i);
  put_long(0);
  return true;
}

bool value_writer::write_map(const type& of, const json::value& value) {
  if (!value.is_object()) return unfit(of, value);
  const json::object& members = value.get_object();
  if (!members.empty()) put_long(static_cast<std::int64_t>(members.size()));
  for (const json::key_value_pair& member : members) {
    put_sized(member.key());
    if (style_ == input_style::field_default) default_cost_ += member.key().size();
    if (!write(*of.element, member.value())) return fault_.within(std::string_view(member.key()));
  }
  put_long(0);
  return true;
}

}  // namespace

result<std::vector<std::byte>> write_value(const type& of, const json::value& value) {
  std::string path;
  return value_writer(input_style::raw).write_whole(of, value, path);
}

result<std::vector<std::byte>> encode_value(const type& of, std::string_view text, std::optional<json_style> style,
                                            std::string& path) {
  constexpr std::size_t depth_max = 2 * value_depth_max;  // A value within a union is in an object of its own.
  const bool is_readable = style == json_style::readable;
  const auto value = is_readable ? read_exact_json(text, depth_max) : read_json(text, depth_max);
  if (!value) return value.error();
  // Defaults and exponents let a short text describe a value of any size.
  if (is_readable)
    return value_writer(input_style::readable, (1 << 20) + 8 * text.size()).write_whole(of, *value, path);
  return value_writer(style ? input_style::raw : input_style::unambiguous_raw).write_whole(of, *value, path);
}

}  // namespace jackdaw::schema::avro
