// Which format an HTTP request gets, by its Accept (RFC 9110, 12.5.1).
#include <algorithm>
#include <charconv>
#include <utility>

#include "jackdaw/base/text.hpp"
#include "jackdaw/metrics/exposition.hpp"

namespace jackdaw::metrics {
namespace {

// The part of `text` before `end`, without blanks around it; `text` keeps what follows.
std::string_view take_until(std::string_view& text, char end) noexcept {
  const auto at = std::min(text.find(end), text.size());
  const auto part = text.substr(0, at);
  text.remove_prefix(std::min(at + 1, text.size()));
  return trim(part, http_whitespace);
}

struct media_range {
  std::string_view type;
  std::string_view version;  // empty: any
  double quality = 1;
};

media_range parse_range(std::string_view text) noexcept {
  media_range range{take_until(text, ';'), {}, 1};
  while (!text.empty()) {
    auto value = take_until(text, ';');
    const auto name = take_until(value, '=');
    if (value.size() > 1 && value.starts_with('"') && value.ends_with('"')) value = value.substr(1, value.size() - 2);
    if (equal_ignoring_case(name, "version")) range.version = value;
    if (equal_ignoring_case(name, "q") &&
        std::from_chars(value.data(), value.data() + value.size(), range.quality).ec != std::errc{}) {
      range.quality = 0;
    }
  }
  return range;
}

}  // namespace

exposition_format format_for(std::string_view accept) noexcept {
  double open_metrics = 0;
  std::pair<int, double> text{0, 0};  // how exactly it is named, and how much it is liked
  while (!accept.empty()) {
    const auto range = parse_range(take_until(accept, ','));
    const auto is_version = [&](std::string_view served) { return range.version.empty() || range.version == served; };
    if (equal_ignoring_case(range.type, "application/openmetrics-text") && is_version("1.0.0")) {
      open_metrics = std::max(open_metrics, range.quality);
    } else if (equal_ignoring_case(range.type, "text/plain") && is_version("0.0.4")) {
      text = std::max(text, {3, range.quality});
    } else if (range.type == "text/*") {
      text = std::max(text, {2, range.quality});
    } else if (range.type == "*/*") {
      text = std::max(text, {1, range.quality});
    }
  }
  return open_metrics > 0 && open_metrics >= text.second ? exposition_format::open_metrics : exposition_format::text;
}

std::string_view content_type_of(exposition_format format) noexcept {
  return format == exposition_format::text ? "text/plain; version=0.0.4; charset=utf-8"
                                           : "application/openmetrics-text; version=1.0.0; charset=utf-8";
}

}  // namespace jackdaw::metrics
