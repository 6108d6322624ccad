// Regular expressions of schemas. RE2 takes linear time, but has no look-around, no references to groups and no
// possessive repetitions, which JSON Schema's dialect has: such a pattern is kept and compared by its text, and every
// string matches it, since a registry must take the schemas that its users have.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "jackdaw/base/result.hpp"
#include "jackdaw/schema/schema.hpp"

namespace re2 {
class RE2;
}

namespace jackdaw::schema::json_schema {

// What it costs to look at a text once, where a short one costs 1.
inline std::size_t steps_to_read(std::string_view text) noexcept { return 1 + text.size() / 64; }

class pattern {
 public:
  pattern(std::string text, std::unique_ptr<const re2::RE2> program);
  ~pattern();

  const std::string& text() const noexcept { return text_; }
  // Whether some part of `value` matches. Any thread may ask.
  bool matches(std::string_view value) const;
  bool is_checked() const noexcept { return program_ != nullptr; }

 private:
  std::string text_;
  std::unique_ptr<const re2::RE2> program_;  // null: RE2 can't do it
};
using pattern_ptr = std::shared_ptr<const pattern>;

// Compiles each text once. All programs of a schema together are limited.
class pattern_compiler {
 public:
  explicit pattern_compiler(memory_charge charge = no_charge) : charge_(std::move(charge)) {}

  // errc::invalid_argument says why no dialect takes `text`; errc::too_large, that the schema has too many or too large
  // ones.
  result<pattern_ptr> compile(const std::string& text);

 private:
  std::unordered_map<std::string, pattern_ptr> known_;
  std::size_t instructions_ = 0;
  memory_charge charge_;
};

}  // namespace jackdaw::schema::json_schema
