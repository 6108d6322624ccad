#include "json/keywords.hpp"

#include <fmt/format.h>

#include <limits>
#include <utility>

namespace jackdaw::schema::json_schema {
namespace {

// What is larger than any length or size is as good as the largest.
std::int64_t bounded(const decimal& whole) noexcept {
  constexpr std::int64_t largest = std::numeric_limits<std::int64_t>::max();
  std::int64_t value = 0;
  const auto append = [&](int digit) { value = value > (largest - digit) / 10 ? largest : value * 10 + digit; };
  for (const char digit : whole.digits) append(digit - '0');
  for (std::int64_t i = 0; i < whole.exponent && value != 0 && value != largest; ++i) append(0);
  return whole.is_negative ? -value : value;
}

}  // namespace

const std::string_view* keywords::text(std::string_view name) {
  const json_value* found = value(name);
  if (found != nullptr && found->text() == nullptr) refuse(name, "a string", *found);
  return found == nullptr ? nullptr : found->text();
}

const json_array* keywords::list(std::string_view name) {
  const json_value* found = value(name);
  if (found != nullptr && found->array() == nullptr) refuse(name, "an array", *found);
  return found == nullptr ? nullptr : found->array();
}

const json_object* keywords::object(std::string_view name) {
  const json_value* found = value(name);
  if (found != nullptr && found->object() == nullptr) refuse(name, "an object", *found);
  return found == nullptr ? nullptr : found->object();
}

std::optional<bool> keywords::truth(std::string_view name) {
  const json_value* found = value(name);
  if (found == nullptr) return std::nullopt;
  if (const bool* is_true = found->boolean()) return *is_true;
  refuse(name, "a boolean", *found);
  return std::nullopt;
}

std::optional<decimal> keywords::number(std::string_view name) {
  const json_value* found = value(name);
  if (found == nullptr) return std::nullopt;
  if (const json_number* number = found->number()) return decimal_of(number->spelling);
  refuse(name, "a number", *found);
  return std::nullopt;
}

std::optional<std::int64_t> keywords::count(std::string_view name) {
  const std::optional<decimal> exact = number(name);
  if (!exact) return std::nullopt;
  if (exact->is_integer()) return bounded(*exact);
  refuse(name, "an integer", *schema_.find(name));
  return std::nullopt;
}

void keywords::refuse(std::string_view name, std::string_view expected, const json_value& found) {
  const json_number* number = found.number();
  fail_with(fail(errc::invalid_argument, fmt::format("\"{}\" must be {}, not {}", name, expected,
                                                     number == nullptr ? kind_of(found) : number->spelling)));
}

void keywords::fail_with(error reason) {
  if (!failure_) failure_ = std::move(reason);
}

}  // namespace jackdaw::schema::json_schema
