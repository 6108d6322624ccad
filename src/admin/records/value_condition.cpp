#include "value_condition.hpp"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <utility>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/security/case_folding.hpp"
#include "record_formatter.hpp"

namespace jackdaw::admin {
namespace {

std::string_view take_decimal_digits(std::string_view& text) noexcept {
  std::size_t count = 0;
  while (count < text.size() && text[count] >= '0' && text[count] <= '9') ++count;
  return std::exchange(text, text.substr(count)).substr(0, count);
}

int take_decimal_sign(std::string_view& text) noexcept {
  const int sign = text.starts_with('-') ? -1 : 1;
  if (sign < 0 || text.starts_with('+')) text.remove_prefix(1);
  return sign;
}

// `text` is everything after the digits.
std::optional<std::int64_t> parse_decimal_exponent(std::string_view text) noexcept {
  constexpr std::size_t digits_max = 15;
  if (text.empty()) return 0;
  if (text.front() != 'e' && text.front() != 'E') return std::nullopt;
  text.remove_prefix(1);
  const int sign = take_decimal_sign(text);
  const auto digits = take_decimal_digits(text);
  if (digits.empty() || digits.size() > digits_max || !text.empty()) return std::nullopt;
  std::int64_t exponent = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), exponent);
  return sign * exponent;
}

std::strong_ordering compare_magnitudes(exact_decimal a, exact_decimal b) noexcept {
  if (a.exponent != b.exponent) return a.exponent <=> b.exponent;
  for (; !a.digits.empty() && !b.digits.empty(); a.digits.remove_prefix(1), b.digits.remove_prefix(1)) {
    if (a.digits.front() == '.') a.digits.remove_prefix(1);
    if (b.digits.front() == '.') b.digits.remove_prefix(1);
    if (a.digits.front() != b.digits.front()) return a.digits.front() <=> b.digits.front();
  }
  return a.digits.size() <=> b.digits.size();
}

std::strong_ordering compare_exact_decimals(const exact_decimal& a, const exact_decimal& b) noexcept {
  if (a.sign != b.sign || a.sign == 0) return a.sign <=> b.sign;
  return a.sign > 0 ? compare_magnitudes(a, b) : compare_magnitudes(b, a);
}

comparison positive_comparison(comparison op) noexcept {
  if (op == comparison::not_equals) return comparison::equals;
  if (op == comparison::not_contains) return comparison::contains;
  return op == comparison::missing ? comparison::exists : op;
}

// "1k", "USD 100" or "1.000.000", which have no order with the string "22.10". Words, versions and hex IDs do have one,
// because a field of such strings can also have "2.0" or "1234".
bool may_be_mistyped_number(std::string_view text) noexcept {
  if (text.find_first_of("0123456789") == std::string_view::npos) return false;
  return text.find_first_not_of("0123456789abcdefABCDEF.-") != std::string_view::npos ||
         (text.size() > 4 && text.rfind('.') == text.size() - 4);
}

}  // namespace

bool contains_bytes(std::string_view bytes, std::string_view part) noexcept {
  if (part.empty() || bytes.size() < part.size()) return part.empty();
  return ::memmem(bytes.data(), bytes.size(), part.data(), part.size()) != nullptr;
}

std::optional<exact_decimal> parse_exact_decimal(std::string_view text) noexcept {
  const bool has_plus = text.starts_with('+');
  const int sign = take_decimal_sign(text);
  auto rest = text;
  const auto whole = take_decimal_digits(rest);
  if (rest.starts_with('.')) {
    rest.remove_prefix(1);
    if (take_decimal_digits(rest).empty()) return std::nullopt;
  }
  const auto digits = text.substr(0, text.size() - rest.size());
  const auto exponent = parse_decimal_exponent(rest);
  if (digits.empty() || !exponent) return std::nullopt;
  const bool is_padded = has_plus || (whole.size() > 1 && whole.front() == '0');
  const auto first = digits.find_first_not_of("0.");
  if (first == std::string_view::npos) return exact_decimal{.is_padded = is_padded};
  const auto shift = std::ssize(whole) - static_cast<std::int64_t>(first) + (first > whole.size() ? 1 : 0);
  return exact_decimal{sign, digits.substr(first, digits.find_last_not_of("0.") + 1 - first), *exponent + shift,
                       is_padded};
}

std::optional<iso_instant> parse_iso_instant(std::string_view text) {
  if (text.size() < 10 || text.size() > 64 || text[0] == '-' || text[4] != '-' || text[7] != '-') return std::nullopt;
  const auto ms = parse_time_ms(text, 0);
  if (!ms) return std::nullopt;
  text.remove_prefix(std::min(text.find('.'), text.size() - 1) + 1);
  const auto fraction = take_decimal_digits(text);
  iso_instant time{*ms};
  for (std::size_t i = 3; i < 9; ++i)
    time.nanoseconds = time.nanoseconds * 10 + (i < fraction.size() ? fraction[i] - '0' : 0);
  return time;
}

// In a key, a value or a header, "now" can also be ordinary text, so it is a time only in an order comparison.
bool has_relative_time(const record_condition& condition) {
  const auto& value = condition.value;
  const bool is_order = condition.op >= comparison::less && condition.op <= comparison::greater_or_equal;
  if (!is_order && condition.field.section != record_section::timestamp) return false;
  return (value == "now" || value.starts_with('-')) && !parse_exact_decimal(value) &&
         parse_time_ms(value, 0).has_value();
}

value_condition::value_condition(const record_condition& condition, std::int64_t now_ms)
    : condition_(&condition),
      op_(positive_comparison(condition.op)),
      number_(parse_exact_decimal(condition.value)),
      time_(has_relative_time(condition) ? iso_instant{*parse_time_ms(condition.value, now_ms)}
                                         : parse_iso_instant(condition.value)),
      hex_bytes_(bytes_from_hex(condition.value)) {
  if (condition.ignores_case) {
    security::append_case_folded(condition.value, text_);
  } else {
    text_ = condition.value;
  }
}

bool value_condition::is_satisfied_by(std::strong_ordering order) const noexcept {
  switch (op_) {
    case comparison::less: return std::is_lt(order);
    case comparison::less_or_equal: return std::is_lteq(order);
    case comparison::greater: return std::is_gt(order);
    case comparison::greater_or_equal: return std::is_gteq(order);
    default: return std::is_eq(order);
  }
}

bool value_condition::accepts(value_token token) const {
  if (op_ == comparison::exists) return token.kind != token_kind::null;
  const bool is_equality = op_ == comparison::equals;
  if (!is_equality && (token.kind == token_kind::null || token.kind == token_kind::array)) return false;
  if (op_ == comparison::contains) return contains_unescaped(token, text_, condition_->ignores_case);
  std::string buffer;
  if (op_ == comparison::starts_with) return comparable_prefix(token, buffer).starts_with(text_);
  if (const auto order = compare_typed(token)) return is_satisfied_by(*order);
  // Values of different types have no order.
  if (!is_equality && !can_compare(token)) return false;
  return is_satisfied_by(comparable_prefix(token, buffer).compare(text_) <=> 0);
}

bool value_condition::can_compare(value_token token) const {
  if (op_ == comparison::exists) return true;
  if (token.kind == token_kind::null || token.kind == token_kind::array)
    return op_ == comparison::equals && text_ == "null";
  if (op_ == comparison::contains || op_ == comparison::starts_with) return true;
  const bool is_number = parse_exact_decimal(token.text).has_value();
  if (number_ || time_) return (number_ && is_number) || compare_typed(token).has_value();
  if (op_ == comparison::equals) return token.kind != token_kind::literal || !is_number;
  return token.kind == token_kind::string && !(is_number && may_be_mistyped_number(text_));
}

bool value_condition::matches_text() const noexcept {
  return op_ == comparison::contains || op_ == comparison::starts_with || (op_ == comparison::equals && !number_);
}

bool value_condition::accepts_number(std::int64_t number) const {
  if (time_) return is_satisfied_by(iso_instant{number} <=> *time_);
  const auto text = std::to_string(number);
  const auto value = parse_exact_decimal(text);
  return number_ && value && is_satisfied_by(compare_exact_decimals(*value, *number_));
}

bool value_condition::accepts_bytes(std::string_view bytes, bool is_hex_requested) const {
  if (accepts({token_kind::string, bytes})) return true;
  if (!hex_bytes_ || hex_bytes_->empty()) return false;
  const bool matches = (op_ == comparison::equals && bytes == *hex_bytes_) ||
                       (op_ == comparison::starts_with && bytes.starts_with(*hex_bytes_)) ||
                       (op_ == comparison::contains && contains_bytes(bytes, *hex_bytes_));
  return matches && (is_hex_requested || !is_printable_text(bytes));
}

// Nothing unless both sides are numbers, or both are times.
std::optional<std::strong_ordering> value_condition::compare_typed(value_token token) const {
  if (!number_ && !time_) return std::nullopt;
  // Some serializers escape the plus sign of a time zone or an exponent.
  std::string unescaped;
  if (token.has_escapes) {
    token.take_text(condition_value_bytes_max, unescaped);
    if (!token.text.empty()) return std::nullopt;
    token.text = unescaped;
  }
  if (time_) {
    const auto time = parse_iso_instant(token.text);
    return time ? std::optional(*time <=> *time_) : std::nullopt;
  }
  const auto number = parse_exact_decimal(token.text);
  if (!number || (op_ == comparison::equals && (number->is_padded || number_->is_padded))) return std::nullopt;
  return compare_exact_decimals(*number, *number_);
}

// The whole text, or a prefix that is longer than the operand. Folding shrinks a character to a third at most.
std::string_view value_condition::comparable_prefix(value_token token, std::string& buffer) const {
  if (!token.has_escapes && !condition_->ignores_case) return token.text;
  token.take_text(3 * (text_.size() + 1), buffer);
  if (condition_->ignores_case) security::append_case_folded(std::exchange(buffer, {}), buffer);
  return buffer;
}

// Works in overlapping chunks, because no memory is reserved for a converted copy of a large value.
bool contains_unescaped(value_token token, std::string_view part, bool ignores_case) {
  constexpr std::size_t chunk_bytes = 32 << 10;
  if (!token.has_escapes && !ignores_case) return contains_bytes(token.text, part);
  std::string window;
  std::string chunk;
  do {
    window.erase(0, window.size() - std::min(window.size(), part.size()));
    chunk.clear();
    token.take_text(chunk_bytes, ignores_case ? chunk : window);
    security::append_case_folded(chunk, window);
    if (contains_bytes(window, part)) return true;
  } while (!token.text.empty());
  return false;
}

}  // namespace jackdaw::admin
