#include "text.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <cctype>
#include <charconv>
#include <ctime>

#include "jackdaw/base/iso_8601.hpp"

namespace jackdaw::store {
namespace {

bool is_control(char c) { return std::iscntrl(static_cast<unsigned char>(c)) != 0; }

}  // namespace

std::optional<std::uint64_t> parse_unsigned(std::string_view text) {
  std::uint64_t value = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value);
  return problem == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

bool is_made_of(std::string_view text, std::string_view others) {
  return !text.empty() && std::ranges::all_of(text, [others](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || others.find(c) != std::string_view::npos;
  });
}

bool is_header_value(std::string_view text) {
  constexpr std::size_t length_max = 32 * 1024;
  return text.size() <= length_max && std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

wall_time host_time() { return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()); }

std::optional<wall_time> parse_http_date(const std::string& text) {
  std::tm fields{};
  if (::strptime(text.c_str(), "%a, %d %b %Y %T", &fields) == nullptr) return std::nullopt;
  return wall_time(std::chrono::seconds(::timegm(&fields)));
}

// Ignores the fraction, and any text but a numeric offset after it, such as "UTC".
std::optional<wall_time> parse_iso_8601(const std::string& text) {
  const auto local = trim(text).substr(0, std::string_view("1970-01-01T00:00:00").size());
  const auto rest = trim(text).substr(local.size());
  const auto zone = trim(rest.substr(std::min(rest.find_first_not_of(".0123456789"), rest.size())));
  const auto at =
      parse_iso_date_time(std::string(local).append(zone.substr(0, zone.find_first_not_of("+-:0123456789"))));
  return at ? std::optional(wall_time(std::chrono::seconds(at->time.seconds))) : std::nullopt;
}

timestamp_ms to_timestamp(std::optional<wall_time> time) {
  return timestamp_ms{time ? time->time_since_epoch().count() * 1000 : -1};
}

std::string redact(std::string text, std::initializer_list<std::string_view> secrets) {
  constexpr std::string_view mask = "[hidden]";
  constexpr std::size_t length_max = 500;
  for (const auto secret : secrets) {
    if (secret.empty()) continue;
    for (auto at = text.find(secret); at != std::string::npos; at = text.find(secret, at + mask.size()))
      text.replace(at, secret.size(), mask);
  }
  std::ranges::replace_if(
      text, [](char c) { return c < ' ' || c > '~'; }, ' ');
  if (text.ends_with('.')) text.pop_back();
  return text.substr(0, length_max);
}

std::string variable(const variables& environment, std::initializer_list<std::string_view> names) {
  for (const auto name : names) {
    for (const auto& [key, value] : environment) {
      if (key == name && !trim(value).empty()) return std::string(trim(value));
    }
  }
  return {};
}

result<void> check_key(std::string_view key) {
  const auto is_special = [](std::string_view part) { return part.empty() || part == "." || part == ".."; };
  if (std::ranges::none_of(split(key, '/'), is_special) && std::ranges::none_of(key, is_control)) return {};
  return fail(errc::invalid_argument, fmt::format("Invalid object key {:?}", key));
}

error shut_down_error() { return fail(errc::closed, "The remote store is shut down"); }

}  // namespace jackdaw::store
