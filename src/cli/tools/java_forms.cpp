#include "java_forms.hpp"

#include <charconv>
#include <cmath>

namespace jackdaw::cli {

std::uint32_t java_bucket_of(std::string_view key, std::uint32_t buckets) noexcept {
  std::uint32_t hash = 0;
  for (const char c : key) hash = hash * 31 + static_cast<unsigned char>(c);
  return (hash ^ (hash >> 16)) & (buckets - 1);
}

std::string java_text_of(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value < 0 ? "-Infinity" : "Infinity";
  const bool is_plain = value == 0 || (std::abs(value) >= 1e-3 && std::abs(value) < 1e7);
  char digits[32];
  const auto format = is_plain ? std::chars_format::fixed : std::chars_format::scientific;
  const std::string text(digits, std::to_chars(digits, digits + sizeof digits, value, format).ptr);
  const auto exponent = text.find('e');
  auto out = text.substr(0, exponent);
  if (out.find('.') == std::string::npos) out += ".0";
  return is_plain ? out : out + 'E' + std::to_string(std::stoi(text.substr(exponent + 1)));
}

}  // namespace jackdaw::cli
