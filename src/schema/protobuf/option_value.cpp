#include "protobuf/option_value.hpp"

#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>
#include <iterator>
#include <numeric>
#include <unordered_map>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema::proto {
namespace {

namespace pb = google::protobuf;

// The parser has seen these tokens before and found their braces paired.
struct ignored_errors final : pb::io::ErrorCollector {
  void AddError(int, pb::io::ColumnNumber, const std::string&) override {}
};

class option_value_parser {
 public:
  explicit option_value_parser(std::string_view tokens)
      : bytes_(tokens.data(), static_cast<int>(tokens.size())), tokens_(&bytes_, &errors_) {
    tokens_.Next();
  }

  option_value message() {
    option_value read{option_value::kind::message, {}, {}, {}};
    std::unordered_map<std::string, std::size_t> known;
    while (!at_end()) {
      std::string name = member_name();
      skip(":");
      option_value value = any();
      skip(",;");
      const auto [found, is_new] = known.emplace(name, read.items.size());
      if (is_new) {
        read.names.push_back(std::move(name));
        read.items.push_back(std::move(value));
      } else {
        append(read.items[found->second], std::move(value));
      }
    }
    return read;
  }

 private:
  bool at(char symbol) { return tokens_.current().text.size() == 1 && tokens_.current().text.front() == symbol; }
  bool at_end() { return tokens_.current().type == pb::io::Tokenizer::TYPE_END || at('}') || at('>') || at(']'); }
  std::string take() {
    std::string text = tokens_.current().text;
    tokens_.Next();
    return text;
  }
  void skip(std::string_view symbols) {
    if (std::any_of(symbols.begin(), symbols.end(), [this](char symbol) { return at(symbol); })) tokens_.Next();
  }

  // "doc", or that of an extension: "[shop.tax]".
  std::string member_name() {
    std::string name = take();
    if (name != "[") return name;
    while (!at_end()) name += take();
    skip("]");
    return name + ']';
  }

  option_value any() {
    // A description's values may be nested deeper than any text: one more level, and the text made of it is refused.
    while (depth_ > nesting_max && tokens_.Next()) {
    }
    ++depth_;
    option_value read = at('{') || at('<') ? braced() : at('[') ? list() : scalar();
    --depth_;
    return read;
  }

  option_value braced() {
    tokens_.Next();
    option_value read = message();
    skip("}>");
    return read;
  }

  option_value list() {
    tokens_.Next();
    option_value read{option_value::kind::list, {}, {}, {}};
    while (!at_end()) {
      read.items.push_back(any());
      skip(",");
    }
    skip("]");
    return read;
  }

  option_value scalar() {
    option_value read;
    if (tokens_.current().type != pb::io::Tokenizer::TYPE_STRING) {
      if (at('-')) read.text = take();
      if (!at_end()) read.text += take();
      return read;
    }
    std::string text;
    while (tokens_.current().type == pb::io::Tokenizer::TYPE_STRING)
      pb::io::Tokenizer::ParseStringAppend(take(), &text);
    read.text = string_literal(text);
    return read;
  }

  static void append(option_value& to, option_value&& value) {
    if (to.is != option_value::kind::list) {
      option_value first = std::move(to);
      to = {option_value::kind::list, {}, {}, {}};
      to.items.push_back(std::move(first));
    }
    if (value.is == option_value::kind::list) {
      std::move(value.items.begin(), value.items.end(), std::back_inserter(to.items));
    } else {
      to.items.push_back(std::move(value));
    }
  }

  int depth_ = 0;
  ignored_errors errors_;
  pb::io::ArrayInputStream bytes_;
  pb::io::Tokenizer tokens_;
};

}  // namespace

option_value parse_option_value(std::string_view tokens) { return option_value_parser(tokens).message(); }

void print(layout& out, const option_value& value, bool sorted) {
  if (value.is == option_value::kind::scalar) return out.add(value.text);
  if (value.is == option_value::kind::list) {
    if (sorted && value.items.size() == 1) return print(out, value.items.front(), sorted);
    out.add("[");
    print_lines(out, value.items, [&](const option_value& item) { print(out, item, sorted); });
    return out.add("]");
  }
  std::vector<std::size_t> members(value.items.size());
  std::iota(members.begin(), members.end(), std::size_t{0});
  if (sorted) {
    std::sort(members.begin(), members.end(), [&](auto a, auto b) { return value.names[a] < value.names[b]; });
  }
  out.add("{");
  print_lines(out, members, [&](std::size_t member) {
    out.add(value.names[member]);
    out.add(": ");
    print(out, value.items[member], sorted);
  });
  out.add("}");
}

}  // namespace jackdaw::schema::proto
