#include "json_text.hpp"

#include <fmt/format.h>

#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/value_stack.hpp>
#include <charconv>
#include <cmath>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::schema {
namespace {

namespace json = boost::json;

// The parser accepts only UTF-8, so no JSON string starts with this byte.
constexpr std::string_view spelling_mark = "\xff";

// Builds a value of what Boost's parser finds. Boost's own builder takes the parser's doubles, whose last digit may be
// wrong; here they are read again from their text.
class value_builder {
 public:
  static constexpr std::size_t max_object_size = json::object::max_size();
  static constexpr std::size_t max_array_size = json::array::max_size();
  static constexpr std::size_t max_key_size = json::string::max_size();
  static constexpr std::size_t max_string_size = json::string::max_size();

  explicit value_builder(bool keeps_spelling) : keeps_spelling_(keeps_spelling) {}

  json::value release() { return values_.release(); }

  bool on_document_begin(json::error_code&) { return values_.reset(), true; }
  bool on_document_end(json::error_code&) { return true; }
  bool on_object_begin(json::error_code&) { return true; }
  bool on_array_begin(json::error_code&) { return true; }
  bool on_object_end(std::size_t size, json::error_code&) { return values_.push_object(size), true; }
  bool on_array_end(std::size_t size, json::error_code&) { return values_.push_array(size), true; }
  bool on_key_part(json::string_view part, std::size_t, json::error_code&) { return values_.push_chars(part), true; }
  bool on_key(json::string_view rest, std::size_t, json::error_code&) { return values_.push_key(rest), true; }
  bool on_string_part(json::string_view part, std::size_t, json::error_code&) { return values_.push_chars(part), true; }
  bool on_string(json::string_view rest, std::size_t, json::error_code&) { return values_.push_string(rest), true; }
  bool on_number_part(json::string_view part, json::error_code&) {
    return digits_.append(part.data(), part.size()), true;
  }
  bool on_int64(std::int64_t number, json::string_view, json::error_code&) {
    digits_.clear();
    return values_.push_int64(number), true;
  }
  bool on_uint64(std::uint64_t number, json::string_view, json::error_code&) {
    digits_.clear();
    return values_.push_uint64(number), true;
  }
  bool on_double(double nearly, json::string_view rest, json::error_code&) {
    digits_.append(rest.data(), rest.size());
    if (keeps_spelling_) {
      values_.push_string(digits_.insert(0, spelling_mark));
      return digits_.clear(), true;
    }
    double number = nearly;
    std::from_chars(digits_.data(), digits_.data() + digits_.size(), number);  // out of range: what Boost made of it
    digits_.clear();
    return values_.push_double(number), true;
  }
  bool on_bool(bool value, json::error_code&) { return values_.push_bool(value), true; }
  bool on_null(json::error_code&) { return values_.push_null(), true; }
  bool on_comment_part(json::string_view, json::error_code&) { return true; }
  bool on_comment(json::string_view, json::error_code&) { return true; }

 private:
  bool keeps_spelling_;
  json::value_stack values_;
  std::string digits_;  // of a number that the parser hands over in parts
};

// `shortest`: the digits that tell this number from its neighbours, as 1.25e+10. Java writes numbers from a thousandth
// to ten million without an exponent, and always with a digit after the point.
void write_java_number(std::string& out, std::string_view shortest) {
  if (shortest.front() == '-') {
    out += '-';
    shortest.remove_prefix(1);
  }
  const std::size_t mark = shortest.find('e');
  int exponent = 0;
  const char* exponent_at = shortest.data() + mark + (shortest[mark + 1] == '+' ? 2 : 1);
  std::from_chars(exponent_at, shortest.data() + shortest.size(), exponent);
  std::string digits(1, shortest.front());
  if (mark > 2) digits += shortest.substr(2, mark - 2);

  const bool has_exponent = exponent < -3 || exponent > 6;
  if (!has_exponent && exponent < 0) digits.insert(0, static_cast<std::size_t>(-exponent), '0');
  const std::size_t whole = has_exponent || exponent < 0 ? 1 : static_cast<std::size_t>(exponent) + 1;
  if (digits.size() <= whole) digits.append(whole + 1 - digits.size(), '0');
  out.append(digits, 0, whole).append(1, '.').append(digits, whole);
  if (has_exponent) out += 'E' + std::to_string(exponent);
}

template <class Number>
void write_real(std::string& out, Number number) {
  if (std::isnan(number)) {
    out += "\"NaN\"";
  } else if (std::isinf(number)) {
    out += number < 0 ? "\"-Infinity\"" : "\"Infinity\"";
  } else {
    char digits[40];
    const auto end = std::to_chars(digits, digits + sizeof digits, number, std::chars_format::scientific).ptr;
    write_java_number(out, {digits, static_cast<std::size_t>(end - digits)});
  }
}

void write_escaped(std::string& out, char c) {
  constexpr std::string_view short_escapes = "\b\t\n\f\r\"\\";
  const std::size_t place = short_escapes.find(c);
  if (place != std::string_view::npos) {
    out += '\\';
    out += "btnfr\"\\"[place];
  } else {
    out += fmt::format("\\u{:04X}", static_cast<unsigned>(c));
  }
}

template <class Elements, class Write>
void write_between(std::string& out, char begin, const Elements& elements, char end, const Write& write) {
  out += begin;
  for (const auto& element : elements) {
    if (&element != &*elements.begin()) out += ',';
    write(element);
  }
  out += end;
}

result<json::value> build_json_value(std::string_view text, std::size_t depth_max, bool keeps_spelling) {
  json::parse_options options;
  options.max_depth = depth_max;
  options.allow_comments = true;
  json::basic_parser<value_builder> parser(options, keeps_spelling);
  json::error_code failure;
  // Boost 1.81 returns an address instead of a count when the text ends within a comment.
  const std::size_t read = std::min(text.size(), parser.write_some(false, text.data(), text.size(), failure));
  if (failure == json::error::too_deep)
    return fail(errc::too_large, fmt::format("the JSON is nested deeper than {} levels", depth_max));
  if (failure) return fail(errc::invalid_argument, fmt::format("invalid JSON: {} at byte {}", failure.message(), read));
  if (read < text.size())
    return fail(errc::invalid_argument, fmt::format("trailing text after the JSON at byte {}", read));
  return parser.handler().release();
}

}  // namespace

result<json::value> read_json(std::string_view text, std::size_t depth_max) {
  return build_json_value(text, depth_max, false);
}

result<json::value> read_exact_json(std::string_view text, std::size_t depth_max) {
  return build_json_value(text, depth_max, true);
}

std::optional<std::string_view> spelling_of(const json::value& value) noexcept {
  if (!value.is_string() || !view_of(value.get_string()).starts_with(spelling_mark)) return std::nullopt;
  return view_of(value.get_string()).substr(spelling_mark.size());
}

void write_text(std::string& out, std::string_view text) {
  out += '"';
  for (const char c : text) {
    if (static_cast<unsigned char>(c) < 0x20 || c == '"' || c == '\\') {
      write_escaped(out, c);
    } else {
      out += c;
    }
  }
  out += '"';
}

std::string shortened(std::string text, std::size_t bytes_max) {
  if (text.size() > bytes_max) text.replace(utf8_prefix(text, bytes_max).size(), std::string::npos, "...");
  return text;
}

void write_number(std::string& out, double number) { write_real(out, number); }
void write_number(std::string& out, float number) { write_real(out, number); }

void write_json(std::string& out, const json::value& value) {
  if (const auto spelling = spelling_of(value)) {
    out += *spelling;
    return;
  }
  switch (value.kind()) {
    case json::kind::null: out += "null"; break;
    case json::kind::bool_: out += value.get_bool() ? "true" : "false"; break;
    case json::kind::int64: out += std::to_string(value.get_int64()); break;
    case json::kind::uint64: out += std::to_string(value.get_uint64()); break;
    case json::kind::double_: write_number(out, value.get_double()); break;
    case json::kind::string: write_text(out, view_of(value.get_string())); break;
    case json::kind::array:
      write_between(out, '[', value.get_array(), ']', [&](const json::value& element) { write_json(out, element); });
      break;
    case json::kind::object:
      write_between(out, '{', value.get_object(), '}', [&](const json::key_value_pair& member) {
        write_text(out, member.key());
        out += ':';
        write_json(out, member.value());
      });
      break;
  }
}

}  // namespace jackdaw::schema
