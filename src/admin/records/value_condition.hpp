// Compares values with the operand of one condition.
#pragma once

#include <compare>
#include <cstdint>

#include "jackdaw/admin/record_conditions.hpp"
#include "json_scan.hpp"

namespace jackdaw::admin {

// A decimal number of any size, which points into its text. The value is 0.DIGITS times 10 to the power of `exponent`.
struct exact_decimal {
  int sign = 0;
  std::string_view digits{};  // without leading and trailing zeros; can contain the decimal point
  std::int64_t exponent = 0;
  bool is_padded = false;  // "007" or "+49", which are more likely identifiers than amounts
};
// Nothing if the text is not a number, or its exponent has more than 15 digits.
std::optional<exact_decimal> parse_exact_decimal(std::string_view text) noexcept;

struct iso_instant {
  std::int64_t ms = 0;
  std::int32_t nanoseconds = 0;  // after `ms`

  std::strong_ordering operator<=>(const iso_instant&) const = default;
};
std::optional<iso_instant> parse_iso_instant(std::string_view text);

// Whether the condition's value is a time such as "-1h" or "now".
bool has_relative_time(const record_condition& condition);

// Tests the positive form of a condition. The caller applies the negation after it has tested all of a field's values.
class value_condition {
 public:
  // `condition` has passed check_record_condition, and outlives this object.
  value_condition(const record_condition& condition, std::int64_t now_ms);

  const record_field& field() const noexcept { return condition_->field; }
  const record_condition& source() const noexcept { return *condition_; }
  bool is_negated() const noexcept { return op_ != condition_->op; }
  bool has_number() const noexcept { return number_.has_value(); }
  // Whether it looks for its operand's text, rather than for a number or an order.
  bool matches_text() const noexcept;

  bool accepts(value_token token) const;
  // Whether the token has the operand's type, so that a rejection says something about its value.
  bool can_compare(value_token token) const;
  // For a timestamp, a partition or an offset.
  bool accepts_number(std::int64_t number) const;
  // Also compares the bytes that the operand spells in hex, if the content is displayed as hex.
  bool accepts_bytes(std::string_view bytes, bool is_hex_requested) const;

 private:
  bool is_satisfied_by(std::strong_ordering order) const noexcept;
  std::optional<std::strong_ordering> compare_typed(value_token token) const;
  std::string_view comparable_prefix(value_token token, std::string& buffer) const;

  const record_condition* condition_;
  comparison op_;
  std::string text_;  // case-folded if the condition ignores case
  std::optional<exact_decimal> number_;
  std::optional<iso_instant> time_;
  std::optional<std::string> hex_bytes_;
};

// Unlike string_view::find, this takes linear time for any input.
bool contains_bytes(std::string_view bytes, std::string_view part) noexcept;
// Resolves the token's escapes. If `ignores_case`, then `part` must be case-folded.
bool contains_unescaped(value_token token, std::string_view part, bool ignores_case = false);

}  // namespace jackdaw::admin
