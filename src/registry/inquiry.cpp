#include "inquiry.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <charconv>

#include "jackdaw/registry/mirroring.hpp"

namespace jackdaw::registry {
namespace {

bool is_true(std::string_view text) noexcept {
  constexpr std::string_view word = "true";
  return std::equal(text.begin(), text.end(), word.begin(), word.end(), [](char a, char b) { return (a | 32) == b; });
}

std::string in_context(const inquiry& q, std::string_view name) {
  const bool names_context = name.starts_with(":.") || name.starts_with(":*:");
  return (names_context ? std::string() : q.context_prefix.value_or("")) + std::string(name);
}

}  // namespace

bool inquiry::is_mirroring() const noexcept { return !may && is_set(mirror_parameter); }

subject_name inquiry::scope() const {
  return parse_subject(in_context(*this, names.empty() ? std::string_view() : names.front()));
}

subject_name inquiry::subject() const { return is_mirroring() ? scope() : with_alias(names.front()); }

subject_name inquiry::with_alias(std::string_view name) const {
  const subject_name named = parse_subject(in_context(*this, name));
  if (named.subject.empty()) return named;
  const auto* settings = table.find_settings(named.full());
  const bool has_alias = settings && settings->alias && !settings->alias->empty();
  return has_alias ? named_from(named, *settings->alias) : named;
}

std::optional<std::string_view> inquiry::text(std::string_view name) const noexcept {
  for (const auto& [key, value] : call.query) {
    if (key == name) return value;
  }
  return std::nullopt;
}

bool inquiry::is_set(std::string_view name) const noexcept { return is_true(text(name).value_or("")); }

std::int64_t inquiry::number(std::string_view name, std::int64_t otherwise) const noexcept {
  const std::string_view digits = text(name).value_or("");
  std::int64_t value = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return read.ec == std::errc() && read.ptr == digits.data() + digits.size() ? value : otherwise;
}

page page_of(const inquiry& q, std::size_t size, std::size_t limit_max) {
  const auto offset = static_cast<std::size_t>(std::max<std::int64_t>(q.number("offset", 0), 0));
  const std::int64_t asked = q.number("limit", -1);
  const std::size_t limit = asked > 0 ? std::min(static_cast<std::size_t>(asked), limit_max) : limit_max;
  const std::size_t first = std::min(offset, size);
  return {first, first + std::min(limit, size - first)};
}

rest_decision answer_json(const boost::json::value& value) { return {{200, boost::json::serialize(value)}, {}}; }

}  // namespace jackdaw::registry
