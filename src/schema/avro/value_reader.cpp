#include "avro/value_reader.hpp"

#include <fmt/format.h>

#include <bit>
#include <limits>
#include <utility>

#include "avro/byte_text.hpp"
#include "avro/limits.hpp"
#include "avro/readable_values.hpp"
#include "avro/value_fault.hpp"
#include "jackdaw/base/utf8.hpp"
#include "json_text.hpp"
#include "readable_text.hpp"

namespace jackdaw::schema::avro {
namespace {

// Values that take no bytes, such as nulls and empty records, come in any number: a few bytes can claim that there are
// billions of them. All that a value may consist of:
constexpr std::int64_t parts_min = 1'000;
constexpr std::int64_t parts_per_byte = 16;

// Most values are only checked, once for each record that is produced: then nothing about JSON is compiled in.
template <bool makes_json, bool is_readable = false>
class value_reader {
 public:
  explicit value_reader(bytes_view value, std::size_t json_bytes_max = SIZE_MAX)
      : rest_(value),
        json_bytes_max_(json_bytes_max),
        parts_left_(parts_min + parts_per_byte * static_cast<std::int64_t>(value.size())) {}

  bool read_whole(const type& of) {
    return read(of) && (rest_.empty() || reject("{} trailing bytes after the value", rest_.size()));
  }
  const value_fault& fault() const noexcept { return fault_; }
  bool is_too_large() const noexcept { return makes_json && json_.size() > json_bytes_max_; }
  std::string take_json() { return std::move(json_); }

 private:
  void write(std::string_view text) {
    if constexpr (makes_json) json_ += text;
  }
  void write_quoted(std::string_view text) {
    if constexpr (makes_json) schema::write_text(json_, text);
  }

  // All that read return whether they could; if not, fault_ says why.

  // Out of line, so that the callers stay small enough to inline.
  template <class... Args>
  [[gnu::cold, gnu::noinline]] bool reject(fmt::format_string<Args...> format, Args... args) {
    return fault_.note(fmt::format(format, std::move(args)...));
  }

  bool take(std::int64_t size, bytes_view& taken) {
    if (static_cast<std::uint64_t>(size) > rest_.size())  // or below 0
      return reject("expected {} bytes, but only {} remain", size, rest_.size());
    taken = rest_.first(static_cast<std::size_t>(size));
    rest_ = rest_.subspan(static_cast<std::size_t>(size));
    return true;
  }

  bool read(const type& of) {
    if (is_too_large()) return reject("the decoded value is too large");
    if (--parts_left_ < 0) return reject("too many zero-length values");
    if (depth_ >= value_depth_max) return reject("values are nested deeper than {} levels", value_depth_max);
    ++depth_;
    const bool is_read = read_part(of);
    --depth_;
    return is_read;
  }

  bool read_part(const type& of) {
    switch (of.kind) {
      case type_kind::null_type: return write("null"), true;
      case type_kind::boolean_type: return read_boolean();
      case type_kind::int_type:
      case type_kind::long_type: return read_whole_number(of);
      case type_kind::float_type: return read_real<float>();
      case type_kind::double_type: return read_real<double>();
      case type_kind::bytes_type: return read_sized_bytes(of);
      case type_kind::string_type: return read_text();
      case type_kind::array_type:
      case type_kind::map_type: return read_elements(of);
      case type_kind::union_type: return read_union(of);
      case type_kind::record_type: return read_record(of);
      case type_kind::enum_type: return read_symbol(of);
      case type_kind::fixed_type: return read_bytes(of, of.size);
    }
    return reject("unknown type");
  }

  bool read_boolean() {
    bytes_view taken;
    if (!take(1, taken)) return false;
    const auto value = std::to_integer<unsigned>(taken[0]);
    if (value > 1) return reject("a boolean must be 0 or 1, not {}", value);
    return write(value == 1 ? "true" : "false"), true;
  }

  // Seven bits a byte, the lowest first; the lowest bit of all is the sign.
  bool read_long(std::int64_t& number) {
    constexpr int bits_max = 64;
    std::uint64_t bits = 0;
    std::size_t size = 0;
    for (int shift = 0; shift < bits_max; shift += 7) {
      if (size == rest_.size()) return reject("unexpected end of data");
      const auto next = std::to_integer<std::uint64_t>(rest_[size++]);
      bits |= (next & 0x7f) << shift;
      if ((next & 0x80) != 0) continue;
      number = static_cast<std::int64_t>((bits >> 1) ^ (0 - (bits & 1)));
      rest_ = rest_.subspan(size);
      return true;
    }
    return reject("a varint is longer than 10 bytes");
  }

  bool read_whole_number(const type& of) {
    std::int64_t number = 0;
    if (!read_long(number)) return false;
    const bool is_int =
        number >= std::numeric_limits<std::int32_t>::min() && number <= std::numeric_limits<std::int32_t>::max();
    if (!is_int && of.kind == type_kind::int_type) return reject("{} is out of range for a 32-bit int", number);
    if constexpr (is_readable)
      if (const auto text = readable_integer(readable_type_of(of), number)) return write_quoted(*text), true;
    if constexpr (makes_json) json_ += std::to_string(number);
    return true;
  }

  template <class Real>
  bool read_real() {
    static_assert(std::endian::native == std::endian::little, "Avro's order of bytes");
    bytes_view taken;
    if (!take(sizeof(Real), taken)) return false;
    if constexpr (makes_json) {
      Real number = 0;
      std::memcpy(&number, taken.data(), sizeof number);
      write_number(json_, number);
    }
    return true;
  }

  bool read_text() {
    std::int64_t size = 0;
    bytes_view taken;
    if (!read_long(size) || !take(size, taken)) return false;
    if (!is_utf8(as_text(taken))) return reject("a string is not valid UTF-8");
    return write_quoted(as_text(taken)), true;
  }

  // Confluent's format has bytes that are the whole value as they are: only within others they need a length.
  bool read_sized_bytes(const type& of) {
    if (depth_ == 1) return read_bytes(of, static_cast<std::int64_t>(rest_.size()));
    std::int64_t size = 0;
    return read_long(size) && read_bytes(of, size);
  }

  bool read_bytes(const type& of, std::int64_t size) {
    bytes_view taken;
    if (!take(size, taken)) return false;
    if constexpr (is_readable) return write_readable_bytes(readable_type_of(of), taken), true;
    if constexpr (makes_json) write_quoted(text_of_bytes(taken));
    return true;
  }

  void write_readable_bytes(const readable_type& as, bytes_view bytes);
  std::optional<std::string> read_big_decimal();
  bool read_variable_scale_decimal();

  // Of a branch or symbol of the type, which has `count`.
  bool read_position(const type& of, std::size_t count, std::size_t& position) {
    std::int64_t number = 0;
    if (!read_long(number)) return false;
    position = static_cast<std::size_t>(number);
    if (position < count) return true;
    return reject("{} index {} is out of range (count: {})", of.kind == type_kind::union_type ? "branch" : "symbol",
                  number, count);
  }

  bool read_union(const type& of) {
    std::size_t position = 0;
    if (!read_position(of, of.branches.size(), position)) return false;
    const type& branch = *of.branches[position];
    if (branch.kind == type_kind::null_type || (is_readable && is_optional(of))) return read(branch);
    write("{");
    write_quoted(branch.branch_name());
    write(":");
    return read(branch) && (write("}"), true);
  }

  bool read_record(const type& of) {
    if constexpr (is_readable)
      if (readable_type_of(of).is_decimal() && read_variable_scale_decimal()) return true;
    write("{");
    for (const field& part : of.fields) {
      if (&part != &of.fields.front()) write(",");
      write_quoted(part.name);
      write(":");
      if (!read(*part.of)) return fault_.within(part);
    }
    return write("}"), true;
  }

  bool read_symbol(const type& of) {
    std::size_t position = 0;
    if (!read_position(of, of.symbols.size(), position)) return false;
    return write_quoted(of.symbols[position]), true;
  }

  // A negative count is followed by the block's size in bytes, for whoever wants to skip it.
  bool read_block_size(std::int64_t& count) {
    if (!read_long(count)) return false;
    if (count >= 0) return true;
    if (count == std::numeric_limits<std::int64_t>::min()) return reject("invalid block count");
    count = -count;
    std::int64_t bytes = 0;
    return read_long(bytes);
  }

  // Blocks of elements, up to one that is empty.
  bool read_elements(const type& of) {
    const bool is_map = of.kind == type_kind::map_type;
    write(is_map ? "{" : "[");
    std::int64_t count = 0;
    for (bool is_first = true; read_block_size(count);) {
      if (count == 0) return write(is_map ? "}" : "]"), true;
      for (; count > 0; --count) {
        if (!std::exchange(is_first, false)) write(",");
        if (is_map && !read_text()) return false;
        if (is_map) write(":");
        if (!read(*of.element)) return false;
      }
    }
    return false;
  }

  bytes_view rest_;
  std::size_t json_bytes_max_;
  std::int64_t parts_left_;
  int depth_ = 0;
  std::string json_;
  value_fault fault_;
};

template <bool makes_json, bool is_readable>
void value_reader<makes_json, is_readable>::write_readable_bytes(const readable_type& as, bytes_view bytes) {
  const auto text =
      as.kind == readable_kind::big_decimal ? value_reader(bytes).read_big_decimal() : readable_bytes(as, bytes);
  if (text) return write_quoted(*text);
  write(fmt::format(R"({{"{}":"{}"}})", base64_member, *readable_bytes({}, bytes)));
}

template <bool makes_json, bool is_readable>
std::optional<std::string> value_reader<makes_json, is_readable>::read_big_decimal() {
  std::int64_t size = 0;
  std::int64_t scale = 0;
  bytes_view unscaled;
  if (!read_long(size) || !take(size, unscaled) || !read_long(scale)) return std::nullopt;
  if (!rest_.empty() || !std::in_range<std::int32_t>(scale)) return std::nullopt;
  return decimal_text(unscaled, static_cast<std::int32_t>(scale));
}

// Consumes nothing if it returns false. The caller then reads the value as an ordinary record.
template <bool makes_json, bool is_readable>
bool value_reader<makes_json, is_readable>::read_variable_scale_decimal() {
  value_reader ahead(rest_);
  std::int64_t scale = 0;
  std::int64_t size = 0;
  bytes_view unscaled;
  if (!ahead.read_long(scale) || !std::in_range<std::int32_t>(scale)) return false;
  if (!ahead.read_long(size) || !ahead.take(size, unscaled)) return false;
  const auto text = decimal_text(unscaled, static_cast<std::int32_t>(scale));
  if (!text) return false;
  rest_ = ahead.rest_;
  return write_quoted(*text), true;
}

template <bool is_readable>
result<std::string> read_as_json(const type& of, bytes_view value, std::size_t json_bytes_max) {
  value_reader<true, is_readable> reader(value, json_bytes_max);
  if (reader.read_whole(of)) return reader.take_json();
  return reader.fault().as_error(reader.is_too_large() ? errc::too_large : errc::corrupt);
}

}  // namespace

result<void> check_value(const type& of, bytes_view value) {
  value_reader<false> reader(value);
  if (reader.read_whole(of)) return {};
  return reader.fault().as_error(errc::corrupt);
}

result<std::string> read_value(const type& of, bytes_view value, std::size_t json_bytes_max) {
  return read_as_json<false>(of, value, json_bytes_max);
}

result<std::string> read_readable_value(const type& of, bytes_view value, std::size_t json_bytes_max) {
  return read_as_json<true>(of, value, json_bytes_max);
}

}  // namespace jackdaw::schema::avro
