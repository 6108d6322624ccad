// Reads the parts of a Java pattern that match one character: literals, escapes and character classes.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "character_set.hpp"
#include "jackdaw/base/java_regex.hpp"

namespace jackdaw::java_regex {

// Thrown by pattern_reader, and caught in translate_java_regex.
struct pattern_error : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct pattern_flags {
  bool ignore_case = false;   // (?i)
  bool unicode_case = false;  // (?u)
  bool dot_all = false;       // (?s)
  bool multiline = false;     // (?m)
  bool unix_lines = false;    // (?d)
};

class pattern_reader {
 public:
  pattern_reader(std::string_view pattern, regex_engine engine) : pattern_(pattern), rest_(pattern), engine_(engine) {}

  bool at_end();
  // Whether `syntax` comes next. Text between \Q and \E is never syntax.
  bool is_at(std::string_view syntax);
  bool accept(std::string_view syntax);
  std::string_view rest() const noexcept { return rest_; }
  char32_t read_number(int base, std::size_t digits_min, std::size_t digits_max);
  // Consumes `end` too.
  std::string_view read_until(char end);
  // Returns the translation of the next literal, escape or class.
  std::string read_character(const pattern_flags& flags);

  [[noreturn]] void reject(std::string_view reason) const;

 private:
  void skip_quote_marks();
  char32_t read_code_point();
  char32_t read_literal();
  char32_t read_hex_escape();
  char32_t read_utf16_escape();
  character_set read_property(bool is_negated);
  std::optional<character_set> read_predefined_class();
  character_set read_class_body();
  character_set read_class_union(bool is_first);
  character_set read_class_item();
  character_set with_case(character_set set) const;
  void require_known_members(const character_set& set) const;

  std::string_view pattern_;
  std::string_view rest_;
  regex_engine engine_;
  pattern_flags flags_;
  bool is_quoted_ = false;
  int class_operands_ = 0;
};

}  // namespace jackdaw::java_regex
