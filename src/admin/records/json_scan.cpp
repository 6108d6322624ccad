#include "json_scan.hpp"

#include <algorithm>
#include <boost/json/basic_parser_impl.hpp>
#include <boost/locale/utf.hpp>
#include <charconv>
#include <utility>

#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

// `json` is one value.
value_token token_of_json(std::string_view json) {
  if (json == "null") return {token_kind::null, json};
  const bool has_escapes = json.find('\\') != std::string_view::npos;
  if (json.starts_with('"')) return {token_kind::string, json.substr(1, json.size() - 2), has_escapes};
  if (json.starts_with('{')) return {token_kind::object, json, has_escapes};
  return {json.starts_with('[') ? token_kind::array : token_kind::literal, json, has_escapes};
}

// The UTF-16 code unit of an escape at the start of `text`.
std::optional<std::uint32_t> escaped_code_unit(std::string_view text) {
  std::uint32_t unit = 0;
  if (text.size() < 6 || !text.starts_with("\\u")) return std::nullopt;
  if (std::from_chars(text.data() + 2, text.data() + 6, unit, 16).ptr != text.data() + 6) return std::nullopt;
  return unit;
}

// `text` starts with a backslash. An invalid escape stays as it is.
void take_json_escape(std::string_view& text, std::string& out) {
  if (auto code = escaped_code_unit(text)) {
    text.remove_prefix(6);
    if (const auto low = escaped_code_unit(text); *code >> 10 == 0x36 && low && *low >> 10 == 0x37) {
      code = 0x10000 + ((*code & 0x3ff) << 10) + (*low & 0x3ff);
      text.remove_prefix(6);
    }
    const bool is_surrogate = *code >> 11 == 0x1b;
    boost::locale::utf::utf_traits<char>::encode(is_surrogate ? 0xfffd : *code, std::back_inserter(out));
    return;
  }
  const auto index = text.size() < 2 ? std::string_view::npos : std::string_view("\"\\/bfnrt").find(text[1]);
  out += index == std::string_view::npos ? '\\' : "\"\\/\b\f\n\r\t"[index];
  text.remove_prefix(index == std::string_view::npos ? 1 : 2);
}

// The next character of the JSON name that Protobuf derives from `name`, or 0 at its end.
char take_camel_case(std::string_view& name) {
  const auto underscores = std::min(name.find_first_not_of('_'), name.size());
  const char c = underscores < name.size() ? name[underscores] : '\0';
  name.remove_prefix(std::min(underscores + 1, name.size()));
  return underscores > 0 && c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}

// A record with one field has the same shape as a union, so only the name can tell them apart.
bool resembles_avro_type(std::string_view name) {
  for (const auto* type : {"string", "int", "long", "float", "double", "boolean", "bytes", "array", "map"}) {
    if (name == type) return true;
  }
  return name.find('.') != std::string_view::npos || (!name.empty() && name[0] >= 'A' && name[0] <= 'Z');
}

// Consumes JSON text, and returns the parts as they are spelled. Invalid text consumes all input.
class json_tokens {
 public:
  explicit json_tokens(std::string_view text) : rest_(text) {}

  std::string_view rest() const noexcept { return rest_; }

  std::string_view take_value() {
    const char first = peek();
    if (first != '{' && first != '[') return first == '"' ? take_string() : take_literal();
    const auto start = rest_;
    skip_container();
    return start.substr(0, start.size() - rest_.size());
  }

  // Counts brackets, so that nesting takes no stack and does not hide the fields that follow.
  void skip_container() {
    for (std::size_t open = 0; !rest_.empty();) {
      const char c = rest_.front();
      if (c == '"') {
        take_string();
        continue;
      }
      rest_.remove_prefix(1);
      if (c == '{' || c == '[') ++open;
      if ((c == '}' || c == ']') && --open == 0) return;
    }
  }

  // Includes the quotes.
  std::string_view take_string() {
    if (peek() != '"') return reject();
    for (auto end = rest_.find('"', 1); end != std::string_view::npos; end = rest_.find('"', end + 1)) {
      const auto backslashes = end - 1 - rest_.find_last_not_of('\\', end - 1);
      if (backslashes % 2 == 0) return take_bytes(end + 1);
    }
    return reject();
  }

  std::string_view take_literal() {
    for (const std::string_view word : {"true", "false", "null"}) {
      if (rest_.starts_with(word)) return take_bytes(word.size());
    }
    const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
    const auto end = std::find_if_not(rest_.begin(), rest_.end(), [&](char c) {
      return is_digit(c) || c == '-' || c == '+' || c == '.' || c == 'e' || c == 'E';
    });
    if (end == rest_.begin() || !is_digit(end[-1])) return reject();
    return take_bytes(static_cast<std::size_t>(end - rest_.begin()));
  }

  char peek() {
    for (; !rest_.empty(); rest_.remove_prefix(1)) {
      const char c = rest_.front();
      if (c != ' ' && c != '\n' && c != '\r' && c != '\t') return c;
    }
    return '\0';
  }
  bool take(char c) { return peek() == c && !take_bytes(1).empty(); }
  void expect(char c) {
    if (!take(c)) reject();
  }
  std::string_view take_bytes(std::size_t count) { return std::exchange(rest_, rest_.substr(count)).substr(0, count); }
  std::string_view reject() { return rest_ = {}; }

 private:
  std::string_view rest_;
};

// Each walk function consumes one value and returns whether it matches.
class json_walker : json_tokens {
 public:
  // The rest of the path: empty at the wanted field, and nothing where no match is possible.
  using path = std::optional<std::string_view>;

  json_walker(std::string_view text, const json_path& wanted) : json_tokens(text), wanted_(wanted) {}

  bool any(const std::function<bool(value_token)>& test) {
    test_ = &test;
    return walk(wanted_.text, 0);
  }

  std::optional<std::string> collect(std::size_t bytes_max) {
    list_bytes_max_ = bytes_max;
    walk(wanted_.text, 0);
    if (found_ > 1) return std::move(list_) + ']';
    if (found_ == 0 || first_ == "null") return std::nullopt;
    auto token = token_of_json(first_);
    token.has_escapes &= token.kind == token_kind::string;
    std::string text;
    token.take_text(std::min(bytes_max, first_.size()) + 1, text);
    return text;
  }

 private:
  static constexpr int depth_max = 128;

  bool walk(path left, int depth) {
    const char first = peek();
    const bool is_target = left && left->empty();
    if (is_target && test_ == nullptr) return add_found(take_value());
    if ((first != '{' && first != '[') || depth == depth_max) {
      const auto value = take_value();
      return is_target && !value.empty() && (*test_)(token_of_json(value));
    }
    // Only the outermost object or array is tested as a whole. Otherwise, each level would read its text again.
    const auto start = rest();
    bool& is_inside = first == '{' ? is_inside_object_ : is_inside_array_;
    const bool was_inside = std::exchange(is_inside, is_target);
    take_bytes(1);
    const bool matches = first == '{' ? walk_members(left, depth + 1) : walk_elements(left, depth + 1);
    is_inside = was_inside;
    if (matches || !is_target || was_inside) return matches;
    return (*test_)(token_of_json(without_union(start.substr(0, start.size() - rest().size()))));
  }

  std::string_view without_union(std::string_view value) const {
    return wanted_.unwraps_unions ? json_walker(value, wanted_).take_union_branch().value_or(value) : value;
  }

  static path descend(std::string_view left, std::string_view name) {
    if (left.empty() || !left.starts_with(name)) return std::nullopt;
    if (left.size() == name.size()) return std::string_view();
    return left[name.size()] == '.' ? path(left.substr(name.size() + 1)) : std::nullopt;
  }

  path descend_member(std::string_view left, std::string_view name) const {
    if (const auto exact = descend(left, name); exact || !wanted_.has_protobuf_names || left.empty()) return exact;
    while (const char c = take_camel_case(name)) {
      if (take_camel_case(left) != c) return std::nullopt;
    }
    if (!name.empty()) return std::nullopt;
    const char next = take_camel_case(left);
    return next == '.' || (next == '\0' && left.empty()) ? path(left) : std::nullopt;
  }

  bool walk_members(path left, int depth) {
    if (take('}')) return false;
    bool matches = false;
    bool may_be_union = wanted_.unwraps_unions;
    do {
      const auto name = take_string();
      const path inner = left ? descend_member(*left, unquote_name(name)) : std::nullopt;
      expect(':');
      const bool is_wrapper = std::exchange(may_be_union, false) && !inner;
      matches |= is_wrapper ? walk_union_branch(left, depth) : walk(inner, depth);
    } while (take(','));
    expect('}');
    return matches;
  }

  // The results are discarded if the object turns out to have more members.
  bool walk_union_branch(path left, int depth) {
    const auto found = found_;
    const auto list_bytes = list_.size();
    const bool matches = walk(left, depth);
    if (peek() == '}') return matches;
    found_ = found;
    list_.resize(list_bytes);
    return false;
  }

  bool walk_elements(path left, int depth) {
    if (take(']')) return false;
    const auto step = left ? left->substr(0, left->find('.')) : std::string_view();
    const bool has_index = !step.empty() && step.find_first_not_of("0123456789") == std::string_view::npos;
    bool matches = false;
    std::size_t index = 0;
    do {
      matches |= walk(has_index ? descend(*left, std::to_string(index++)) : left, depth);
    } while (take(','));
    expect(']');
    return matches;
  }

  bool add_found(std::string_view value) {
    value = without_union(value);
    if (value.empty()) return false;
    if (found_++ == 0) first_ = value;
    if (list_.size() > list_bytes_max_) return true;
    list_ += found_ == 1 ? '[' : ',';
    list_ += value.substr(0, list_bytes_max_);
    return true;
  }

  std::optional<std::string_view> take_union_branch() {
    if (!take('{') || peek() != '"') return std::nullopt;
    const auto name = take_string();
    if (!take(':') || !resembles_avro_type(token_of_json(name).text)) return std::nullopt;
    const auto value = take_value();
    return take('}') ? std::optional(value) : std::nullopt;
  }

  // The result is valid until the next call.
  std::string_view unquote_name(std::string_view quoted) {
    if (quoted.empty()) return quoted;
    value_token name{token_kind::string, quoted.substr(1, quoted.size() - 2), true};
    if (name.text.find('\\') == std::string_view::npos) return name.text;
    name_.clear();
    name.take_text(wanted_.text.size() + 1, name_);
    return name_;
  }

  json_path wanted_;
  std::string name_;
  const std::function<bool(value_token)>* test_ = nullptr;  // null while values are collected
  bool is_inside_object_ = false;                           // at the wanted field
  bool is_inside_array_ = false;
  std::size_t found_ = 0;
  std::string_view first_;
  std::string list_;  // a JSON array without its closing bracket
  std::size_t list_bytes_max_ = 0;
};

struct json_discarder {
  static constexpr std::size_t max_array_size = SIZE_MAX;
  static constexpr std::size_t max_object_size = SIZE_MAX;
  static constexpr std::size_t max_string_size = SIZE_MAX;
  static constexpr std::size_t max_key_size = SIZE_MAX;
  static constexpr auto accept = [](const auto&...) { return true; };
  static constexpr auto text = [](boost::json::string_view, const auto&...) { return true; };
  static constexpr auto number = [](auto, boost::json::string_view, const auto&) { return true; };
  static constexpr auto on_document_begin = accept, on_document_end = accept, on_array_begin = accept,
                        on_array_end = accept, on_object_begin = accept, on_object_end = accept, on_bool = accept,
                        on_null = accept;
  static constexpr auto on_string_part = text, on_string = text, on_key_part = text, on_key = text,
                        on_number_part = text, on_comment_part = text, on_comment = text;
  static constexpr auto on_int64 = number, on_uint64 = number, on_double = number;
};

}  // namespace

bool is_json_text(std::string_view text, std::size_t depth_max) {
  boost::json::parse_options options;
  options.max_depth = depth_max;
  boost::json::basic_parser<json_discarder> parser(options);
  boost::json::error_code invalid;
  return parser.write_some(false, text.data(), text.size(), invalid) == text.size() && !invalid;
}

std::optional<json_extent> first_json_value(std::string_view text, bool is_last, std::size_t depth_max) {
  boost::json::parse_options options;
  options.max_depth = depth_max;
  options.allow_invalid_utf8 = true;
  boost::json::basic_parser<json_discarder> parser(options);
  boost::json::error_code invalid;
  const auto size = parser.write_some(!is_last, text.data(), text.size(), invalid);
  if (invalid) return json_extent{size, false};
  if (!parser.done()) return std::nullopt;
  return json_extent{text.substr(0, size).find_last_not_of(default_whitespace) + 1, true};
}

std::string minified_json(std::string_view json) {
  std::string out;
  out.reserve(json.size());
  json_tokens tokens(json);
  for (char c = tokens.peek(); !tokens.rest().empty(); c = tokens.peek()) {
    const auto start = tokens.rest();
    if (c == '"')
      tokens.take_string();
    else
      tokens.take_bytes(1);
    out += start.substr(0, start.size() - tokens.rest().size());
  }
  return out;
}

void for_each_json_child(std::string_view json,
                         const std::function<void(const std::string&, std::string_view)>& visit) {
  json_tokens tokens(json);
  const bool is_object = tokens.take('{');
  if (is_object ? tokens.take('}') : !tokens.take('[') || tokens.take(']')) return;
  do {
    std::string name;
    if (is_object) {
      token_of_json(tokens.take_string()).take_text(json.size(), name);
      tokens.expect(':');
    }
    visit(name, tokens.take_value());
  } while (tokens.take(','));
}

void value_token::take_text(std::size_t bytes, std::string& out) {
  for (const auto start = out.size(); !text.empty() && out.size() - start < bytes;) {
    if (has_escapes && text.front() == '\\') {
      take_json_escape(text, out);
      continue;
    }
    auto size = std::min(bytes - (out.size() - start), text.size());
    for (int i = 0; i < 3 && size < text.size() && (text[size] & 0xc0) == 0x80; ++i) ++size;
    if (has_escapes) size = std::min(size, text.substr(0, size).find('\\'));
    out += text.substr(0, size);
    text.remove_prefix(size);
  }
}

bool any_json_value(std::string_view json, const json_path& path, const std::function<bool(value_token)>& test) {
  return json_walker(json, path).any(test);
}

bool has_json_field(std::string_view json, const json_path& path, std::optional<std::string_view> value) {
  return any_json_value(json, path, [&value](value_token token) {
    if (!value || token.kind == token_kind::object || token.kind == token_kind::array) return !value;
    if (!token.has_escapes) return token.text == *value;
    std::string text;
    token.take_text(value->size() + 1, text);
    return text == *value;
  });
}

std::optional<std::string> json_field_text(std::string_view json, const json_path& path, std::size_t bytes_max) {
  return json_walker(json, path).collect(bytes_max);
}

}  // namespace jackdaw::admin
