#include "avro/value_writer.hpp"

#include <fmt/format.h>

#include <cmath>
#include <limits>
#include <string>

#include "avro/byte_text.hpp"
#include "avro/limits.hpp"
#include "avro/real_text.hpp"
#include "avro/value_fault.hpp"
#include "json_text.hpp"

namespace jackdaw::schema::avro {
namespace {

namespace json = boost::json;

// A whole number, however it is written: 3, 3.0 and 3e0 are the same to JSON.
std::optional<std::int64_t> whole_number_in(const json::value& value) {
  if (value.is_int64()) return value.get_int64();
  constexpr double end = 9223372036854775808.0;  // two to the power of 63
  if (!value.is_double() || std::trunc(value.get_double()) != value.get_double()) return std::nullopt;
  if (value.get_double() < -end || value.get_double() >= end) return std::nullopt;
  return static_cast<std::int64_t>(value.get_double());
}

class value_writer {
 public:
  result<std::vector<std::byte>> write_whole(const type& of, const json::value& value) {
    if (write(of, value)) return std::move(out_);
    return fault_.as_error(errc::invalid_argument);
  }

 private:
  // All that write return whether they could; if not, fault_ says why.
  bool write(const type& of, const json::value& value);
  bool write_part(const type& of, const json::value& value);
  bool write_whole_number(const type& of, const json::value& value);
  bool write_real(const type& of, const json::value& value);
  bool write_text(const type& of, const json::value& value);
  bool write_symbol(const type& of, const json::value& value);
  bool write_union(const type& of, const json::value& value);
  bool write_record(const type& of, const json::value& value);
  bool write_array(const type& of, const json::value& value);
  bool write_map(const type& of, const json::value& value);

  bool unfit(const type& of, const json::value& value);
  void put_long(std::int64_t number);
  void put(bytes_view bytes) { out_.insert(out_.end(), bytes.begin(), bytes.end()); }
  void put_sized(std::string_view bytes) {
    put_long(static_cast<std::int64_t>(bytes.size()));
    put(as_bytes(bytes));
  }

  std::vector<std::byte> out_;
  int depth_ = 0;
  value_fault fault_;
};

bool value_writer::unfit(const type& of, const json::value& value) {
  constexpr std::size_t shown_bytes_max = 100;
  std::string text;
  write_json(text, value);
  return fault_.note(
      fmt::format("{} is not a valid {}", shortened(std::move(text), shown_bytes_max), of.branch_name()));
}

void value_writer::put_long(std::int64_t number) {
  std::uint64_t bits = (static_cast<std::uint64_t>(number) << 1) ^ static_cast<std::uint64_t>(number >> 63);
  for (; bits >= 0x80; bits >>= 7) out_.push_back(static_cast<std::byte>((bits & 0x7f) | 0x80));
  out_.push_back(static_cast<std::byte>(bits));
}

bool value_writer::write(const type& of, const json::value& value) {
  if (depth_ >= value_depth_max)
    return fault_.note(fmt::format("values are nested deeper than {} levels", value_depth_max));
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
    case type_kind::float_type:
    case type_kind::double_type: return write_real(of, value);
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
  const auto number = whole_number_in(value);
  const bool is_in_range =
      number && (of.kind == type_kind::long_type || (*number >= std::numeric_limits<std::int32_t>::min() &&
                                                     *number <= std::numeric_limits<std::int32_t>::max()));
  if (!is_in_range) return unfit(of, value);
  put_long(*number);
  return true;
}

bool value_writer::write_real(const type& of, const json::value& value) {
  double number = 0;
  if (value.is_number()) {
    number = value.to_number<double>();
  } else {
    const auto special = value.is_string() ? real_in(view_of(value.get_string())) : std::nullopt;
    if (!special || std::isfinite(*special)) return unfit(of, value);
    number = *special;
  }
  const auto small = static_cast<float>(number);
  if (of.kind == type_kind::float_type) {
    put({reinterpret_cast<const std::byte*>(&small), sizeof small});
  } else {
    put({reinterpret_cast<const std::byte*>(&number), sizeof number});
  }
  return true;
}

bool value_writer::write_text(const type& of, const json::value& value) {
  if (!value.is_string()) return unfit(of, value);
  const std::string_view text = view_of(value.get_string());
  if (of.kind == type_kind::string_type) {
    put_sized(text);
    return true;
  }
  const auto bytes = bytes_of_text(text);
  if (!bytes) return fault_.note("a bytes value must contain only characters up to U+00FF");
  // As value_reader has it: bytes that are the whole value are written without their length.
  if (of.kind == type_kind::bytes_type && depth_ > 1) {
    put_sized(*bytes);
    return true;
  }
  if (of.kind == type_kind::fixed_type && bytes->size() != static_cast<std::size_t>(of.size))
    return fault_.note(fmt::format("{} requires {} bytes, not {}", of.name.full(), of.size, bytes->size()));
  put(as_bytes(*bytes));
  return true;
}

bool value_writer::write_symbol(const type& of, const json::value& value) {
  const auto position = value.is_string() ? of.positions.find(view_of(value.get_string())) : std::nullopt;
  if (!position) return unfit(of, value);
  put_long(*position);
  return true;
}

bool value_writer::write_union(const type& of, const json::value& value) {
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

bool value_writer::write_record(const type& of, const json::value& value) {
  if (!value.is_object()) return unfit(of, value);
  const json::object& members = value.get_object();
  for (const field& part : of.fields) {
    const json::value* given = members.if_contains(part.name);
    const bool is_written = given == nullptr
                                ? fault_.note("missing value (defaults apply only when reading older data)")
                                : write(*part.of, *given);
    if (!is_written) return fault_.within(part);
  }
  if (members.size() == of.fields.size()) return true;
  for (const json::key_value_pair& member : members)
    if (!of.positions.find(member.key()))
      return fault_.note(fmt::format("{} has no field '{}'", of.name.full(), std::string_view(member.key())));
  return true;
}

// One block with all elements, then an empty one.
bool value_writer::write_array(const type& of, const json::value& value) {
  if (!value.is_array()) return unfit(of, value);
  const json::array& elements = value.get_array();
  if (!elements.empty()) put_long(static_cast<std::int64_t>(elements.size()));
  for (const json::value& element : elements)
    if (!write(*of.element, element)) return false;
  put_long(0);
  return true;
}

bool value_writer::write_map(const type& of, const json::value& value) {
  if (!value.is_object()) return unfit(of, value);
  const json::object& members = value.get_object();
  if (!members.empty()) put_long(static_cast<std::int64_t>(members.size()));
  for (const json::key_value_pair& member : members) {
    put_sized(member.key());
    if (!write(*of.element, member.value())) return false;
  }
  put_long(0);
  return true;
}

}  // namespace

result<std::vector<std::byte>> write_value(const type& of, const json::value& value) {
  return value_writer().write_whole(of, value);
}

}  // namespace jackdaw::schema::avro
