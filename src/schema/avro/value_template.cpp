#include "avro/value_template.hpp"

#include <algorithm>
#include <vector>

#include "avro/limits.hpp"
#include "avro/readable_values.hpp"
#include "avro/value_reader.hpp"
#include "avro/value_writer.hpp"
#include "json_text.hpp"
#include "readable_text.hpp"

namespace jackdaw::schema::avro {
namespace {

// The cost counts visited types and written bytes, also those of abandoned attempts, so it bounds time and size.
constexpr std::size_t template_cost_max = 256 << 10;
// Beyond these limits, optional values are null and collections are empty.
constexpr std::size_t detailed_cost_max = 32 << 10;
constexpr int detailed_depth_max = 24;

std::string example_integer(const readable_type& as) {
  constexpr std::int64_t day = 19'753;    // 2024-01-31
  constexpr std::int64_t clock = 34'200;  // 09:30:00
  if (as.kind == readable_kind::plain) return "0";
  const bool has_date = as.kind == readable_kind::timestamp || as.kind == readable_kind::local_timestamp;
  const std::int64_t units = *time_units_of({clock + (has_date ? day * 86'400 : 0), 0}, as.scale);
  return '"' + *readable_integer(as, as.kind == readable_kind::date ? day : units) + '"';
}

// The default of a scalar field is its best example. Nothing if the default is long or invalid.
std::optional<std::string> example_from_default(const field& part) {
  constexpr std::size_t default_bytes_max = 100;
  const type_kind kind = part.of->kind;
  const bool is_scalar = kind == type_kind::enum_type || (is_primitive(kind) && kind != type_kind::bytes_type);
  if (!is_scalar || !part.default_value || part.default_value->is_structured()) return std::nullopt;
  if (part.default_value->is_string() && part.default_value->get_string().size() > default_bytes_max)
    return std::nullopt;
  const auto bytes = write_value(*part.of, *part.default_value);
  if (!bytes) return std::nullopt;
  const auto text = read_readable_value(*part.of, *bytes, SIZE_MAX);
  return text ? std::optional(*text) : std::nullopt;
}

class template_writer {
 public:
  // A minimal template also omits the fields that have defaults.
  explicit template_writer(bool is_minimal) : is_minimal_(is_minimal) {}

  // Writes nothing if it returns false.
  bool write(const type& of) {
    if (++cost_ > template_cost_max || depth_ >= value_depth_max) return false;
    const std::size_t start = json_.size();
    ++depth_;
    const bool is_written = write_part(of);
    --depth_;
    if (!is_written) json_.resize(start);
    return is_written;
  }
  std::string take_json() { return std::move(json_); }

 private:
  bool is_brief() const noexcept { return is_minimal_ || cost_ > detailed_cost_max || depth_ > detailed_depth_max; }

  bool put(std::string_view text) {
    cost_ += text.size();
    if (cost_ > template_cost_max) return false;
    json_ += text;
    return true;
  }
  // Example values contain no characters that need escaping.
  bool put_quoted(std::string_view text) { return put("\"") && put(text) && put("\""); }

  bool write_part(const type& of) {
    const readable_type as = readable_type_of(of);
    if (as.kind == readable_kind::decimal) return put_quoted(*decimal_text(std::vector<std::byte>(1), as.scale));
    if (as.is_decimal()) return put_quoted("0.00");
    if (as.kind == readable_kind::uuid) return put_quoted("123e4567-e89b-42d3-a456-426614174000");
    if (as.kind == readable_kind::duration) return put_quoted("P1M2DT3H");
    switch (of.kind) {
      case type_kind::null_type: return put("null");
      case type_kind::boolean_type: return put("false");
      case type_kind::int_type:
      case type_kind::long_type: return put(example_integer(as));
      case type_kind::float_type:
      case type_kind::double_type: return put("0.0");
      case type_kind::bytes_type: return put_quoted("AQID");
      case type_kind::string_type: return put_quoted("text");
      case type_kind::array_type: return put("[") && (is_brief() || (write(*of.element), true)) && put("]");
      case type_kind::map_type: return (!is_brief() && write_member("key", *of.element)) || put("{}");
      case type_kind::union_type: return write_union(of);
      case type_kind::record_type: return write_record(of);
      case type_kind::enum_type: return !of.symbols.empty() && write_name(of.symbols.front());
      case type_kind::fixed_type: return write_zeros(static_cast<std::size_t>(of.size));
    }
    return false;
  }

  bool write_name(std::string_view name) {
    cost_ += name.size() + 2;
    if (cost_ > template_cost_max) return false;
    return write_text(json_, name), true;
  }

  bool write_zeros(std::size_t count) {
    return count <= template_cost_max && put_quoted(*readable_bytes({}, std::vector<std::byte>(count)));
  }

  // Writes an object with one member, or nothing.
  bool write_member(std::string_view name, const type& of) {
    const std::size_t start = json_.size();
    if (put("{") && write_name(name) && put(":") && write(of) && put("}")) return true;
    json_.resize(start);
    return false;
  }

  bool write_union(const type& of) {
    const bool has_null = of.positions.find(name_of(type_kind::null_type)).has_value();
    for (const type* branch : of.branches) {
      if ((has_null && is_brief()) || cost_ > template_cost_max) break;
      if (branch->kind == type_kind::null_type) continue;
      if (is_optional(of) ? write(*branch) : write_member(branch->branch_name(), *branch)) return true;
    }
    return has_null && put("null");
  }

  // A record inside itself fails, so that the enclosing union or collection ends the recursion.
  bool write_record(const type& of) {
    if (std::find(open_records_.begin(), open_records_.end(), &of) != open_records_.end()) return false;
    open_records_.push_back(&of);
    const bool is_written = put("{") && write_fields(of) && put("}");
    open_records_.pop_back();
    return is_written;
  }

  bool write_fields(const type& of) {
    std::string_view separator;
    for (const field& part : of.fields) {
      ++cost_;
      if (is_minimal_ && part.default_value) continue;
      if (!put(std::exchange(separator, ",")) || !write_name(part.name) || !put(":")) return false;
      const auto example = example_from_default(part);
      if (!(example ? put(*example) : write(*part.of))) return false;
    }
    return true;
  }

  bool is_minimal_;
  std::size_t cost_ = 0;
  int depth_ = 0;
  std::vector<const type*> open_records_;
  std::string json_;
};

}  // namespace

result<std::string> value_template(const type& of) {
  for (const bool is_minimal : {false, true})
    if (template_writer writer(is_minimal); writer.write(of)) return writer.take_json();
  return fail(errc::too_large, "the schema has no value that is small enough for a template");
}

}  // namespace jackdaw::schema::avro
