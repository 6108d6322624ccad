// The layout of .proto texts: lines indented by two spaces a level, and a blank line between the parts of a block.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

namespace jackdaw::schema::proto {

class layout {
 public:
  // Text beyond `bytes_max` is left out: is_cut() then says so.
  explicit layout(std::size_t bytes_max) noexcept : bytes_max_(bytes_max) {}

  void add(std::string_view text);
  // Indentation of the present level.
  void begin_line();
  void indent() noexcept { ++level_; }
  void outdent() noexcept { --level_; }

  bool is_cut() const noexcept { return is_cut_; }
  std::string take() noexcept { return std::move(text_); }

 private:
  std::string text_;
  std::size_t bytes_max_;
  std::size_t level_ = 0;
  bool is_cut_ = false;
};

// What stands between the braces after a heading, which the caller has written. An empty block is "{}".
class block {
 public:
  explicit block(layout& text);
  ~block();
  block(const block&) = delete;
  block& operator=(const block&) = delete;

  // Before the first line of each part.
  void begin_part();

 private:
  layout& text_;
  bool is_empty_ = true;
};

// Each of `elements` on lines of its own, separated by commas; a bracket before and one behind are the caller's.
template <class Elements, class Print>
void print_lines(layout& text, const Elements& elements, const Print& print_one) {
  text.add("\n");
  text.indent();
  std::size_t left = elements.size();
  for (const auto& element : elements) {
    text.begin_line();
    print_one(element);
    text.add(--left == 0 ? "\n" : ",\n");
  }
  text.outdent();
  text.begin_line();
}

// A string literal of the language.
std::string string_literal(std::string_view value);

}  // namespace jackdaw::schema::proto
