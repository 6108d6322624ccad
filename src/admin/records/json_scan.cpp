#include "json_scan.hpp"

#include <algorithm>
#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/parse.hpp>
#include <string>

namespace jackdaw::admin {
namespace {

// Each walk function consumes one value and returns whether it matches. Invalid text consumes all input.
class json_walker {
 public:
  // The rest of the path: empty at the wanted field, and nothing where no match is possible.
  using path = std::optional<std::string_view>;

  json_walker(std::string_view text, const field_condition& wanted) : rest_(text), wanted_(wanted) {}

  bool walk(path left, int depth) {
    const char first = peek();
    const bool is_target = left && left->empty();
    bool matches = is_target && !wanted_.value;
    if (first == '"') {
      const auto quoted = take_string();
      return matches || (is_target && unquote(quoted) == wanted_.value);
    }
    if (first != '{' && first != '[') return (take_literal() == wanted_.value && is_target) || matches;
    if (depth == depth_max) {
      skip_container();
    } else {
      rest_.remove_prefix(1);
      matches |= first == '{' ? walk_members(left, depth + 1) : walk_elements(left, depth + 1);
    }
    return matches;
  }

 private:
  static constexpr int depth_max = 128;

  static path descend(std::string_view left, std::string_view name) {
    if (left.empty() || !left.starts_with(name)) return std::nullopt;
    if (left.size() == name.size()) return std::string_view();
    return left[name.size()] == '.' ? path(left.substr(name.size() + 1)) : std::nullopt;
  }

  bool walk_members(path left, int depth) {
    if (take('}')) return false;
    bool matches = false;
    bool may_be_union = wanted_.unwraps_unions;
    do {
      const auto name = take_string();
      const path inner = left ? descend(*left, unquote(name)) : std::nullopt;
      expect(':');
      const bool is_wrapper = std::exchange(may_be_union, false) && !inner;
      matches |= is_wrapper ? walk(left, depth) && peek() == '}' : walk(inner, depth);
    } while (take(','));
    expect('}');
    return matches;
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

  // The result is valid until the next call.
  std::string_view unquote(std::string_view quoted) {
    if (quoted.empty()) return quoted;
    constexpr std::size_t escape_bytes_max = 6;
    const auto comparable_bytes = escape_bytes_max * (wanted_.path.size() + wanted_.value.value_or("").size() + 1);
    if (quoted.size() <= comparable_bytes && quoted.find('\\') != std::string_view::npos) {
      boost::json::error_code invalid;
      unescaped_ = boost::json::parse(quoted, invalid);
      if (const auto* text = unescaped_.if_string()) return {text->data(), text->size()};
    }
    return quoted.substr(1, quoted.size() - 2);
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

  std::string_view rest_;
  field_condition wanted_;
  boost::json::value unescaped_;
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

bool has_json_field(std::string_view json, const field_condition& condition) {
  return json_walker(json, condition).walk(condition.path, 0);
}

}  // namespace jackdaw::admin
