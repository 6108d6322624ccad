#include "jackdaw/admin/arguments.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <limits>

#include "jackdaw/base/iso_8601.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {

namespace {

error bad(std::string_view text, const char* wanted) {
  return fail(errc::invalid_argument, "'" + std::string(text) + "' is not " + wanted);
}

// The whole of `text` as a number.
template <class T>
std::optional<T> number(std::string_view text) {
  T value{};
  const auto [end, status] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (text.empty() || status != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

struct unit {
  std::string_view name;
  std::int64_t factor;
};

std::optional<std::int64_t> with_unit(std::string_view text, std::span<const unit> units) {
  const auto digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const auto count = number<std::int64_t>(text.substr(0, digits));
  const std::string_view name = text.substr(digits);
  for (const unit& u : units) {
    if (!count || name != u.name) continue;
    if (*count > std::numeric_limits<std::int64_t>::max() / u.factor) return std::nullopt;
    return *count * u.factor;
  }
  return std::nullopt;
}

constexpr std::int64_t kibi = 1024;
constexpr std::int64_t mebi = kibi * kibi;
constexpr std::int64_t gibi = kibi * mebi;
constexpr std::int64_t tebi = kibi * gibi;
constexpr unit byte_units[] = {{"", 1},       {"B", 1},    {"k", kibi},  {"K", kibi},   {"kB", kibi}, {"KB", kibi},
                               {"KiB", kibi}, {"M", mebi}, {"MB", mebi}, {"MiB", mebi}, {"G", gibi},  {"GB", gibi},
                               {"GiB", gibi}, {"T", tebi}, {"TB", tebi}, {"TiB", tebi}};
constexpr unit time_units[] = {{"", 1000}, {"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}};

// As in Kafka's tools: either case, and a point or a comma, which must follow a digit.
std::optional<std::int64_t> iso_argument_ms(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  std::ranges::replace(upper, ',', '.');
  const auto parsed = parse_iso_duration(upper, iso_syntax::argument);
  if (!parsed) return std::nullopt;
  if (const auto point = upper.find('.'); point != std::string::npos && std::isdigit(upper[point - 1]) == 0)
    return std::nullopt;
  return iso_duration_ms(*parsed);
}

}  // namespace

result<std::pair<std::string, std::string>> parse_pair(std::string_view text) {
  const auto equals = text.find('=');
  if (equals == std::string_view::npos || equals == 0) return bad(text, "of the form key=value");
  return std::pair{std::string(text.substr(0, equals)), std::string(text.substr(equals + 1))};
}

std::vector<std::string> split_list(std::string_view list) { return list_items(list, /*whitespace=*/""); }

result<std::vector<partition_id>> parse_partitions(std::string_view text) {
  constexpr const char* wanted = "a list of partitions such as 0,3,5-7";
  constexpr std::int32_t most = 1'000'000;
  std::vector<partition_id> out;
  for (std::string_view rest = text;;) {
    const auto comma = rest.find(',');
    const std::string_view one = rest.substr(0, comma);
    const auto dash = one.find('-');
    const auto first = number<std::int32_t>(one.substr(0, dash));
    const auto last = dash == std::string_view::npos ? first : number<std::int32_t>(one.substr(dash + 1));
    if (!first || !last || *first < 0 || *last < *first || *last > most) return bad(text, wanted);
    for (std::int32_t p = *first; p <= *last; ++p) out.emplace_back(p);
    if (comma == std::string_view::npos) break;
    rest.remove_prefix(comma + 1);
  }
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

std::string format_partitions(const std::vector<partition_id>& partitions) {
  std::string out;
  for (std::size_t i = 0; i < partitions.size();) {
    std::size_t last = i;
    while (last + 1 < partitions.size() && partitions[last + 1].value() == partitions[last].value() + 1) ++last;
    if (i != 0) out += ',';
    out += std::to_string(partitions[i].value());
    if (last != i) out += (last == i + 1 ? ',' : '-') + std::to_string(partitions[last].value());
    i = last + 1;
  }
  return out;
}

result<std::uint64_t> parse_bytes(std::string_view text) {
  const auto bytes = with_unit(text, byte_units);
  if (!bytes) return bad(text, "a size such as 100, 64k, 1M or 2G");
  return static_cast<std::uint64_t>(*bytes);
}

result<std::int64_t> parse_duration_ms(std::string_view text) {
  auto ms = with_unit(text, time_units);
  if (!ms) ms = iso_argument_ms(text);
  if (!ms) return bad(text, "a duration such as 500ms, 10s, 5m, 2h, 7d or PT1H30M");
  return *ms;
}

result<std::int64_t> parse_time_ms(std::string_view text, std::int64_t now_ms) {
  if (text == "now") return now_ms;
  if (text.starts_with('-')) {
    auto back = parse_duration_ms(text.substr(1));
    if (!back) return back.error();
    return now_ms - *back;
  }
  if (const auto ms = number<std::int64_t>(text)) return *ms;
  if (const auto at = parse_iso_date_time(text, iso_syntax::argument))
    return at->time.seconds * 1000 + at->time.nanos / 1'000'000;
  return bad(text, "a time such as 2024-05-01T10:20:30Z, 1714558830000, -1h or now");
}

std::string format_time(std::int64_t ms) {
  using namespace std::chrono;
  const sys_time<milliseconds> at{milliseconds(ms)};
  const auto day = floor<days>(at);
  const year_month_day date{day};
  const hh_mm_ss time{at - day};
  char text[64];
  std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                static_cast<int>(time.hours().count()), static_cast<int>(time.minutes().count()),
                static_cast<int>(time.seconds().count()), static_cast<int>(time.subseconds().count()));
  return text;
}

result<protocol::compression> parse_compression(std::string_view text) {
  const auto colon = text.find(':');
  const auto type = protocol::parse_codec(text.substr(0, colon));
  if (!type) return bad(text, "one of none, gzip, snappy, lz4, zstd (with a level: zstd:7)");
  if (colon == std::string_view::npos) return protocol::compression{*type, std::nullopt};
  const auto range = protocol::levels_of(*type);
  const auto level = number<int>(text.substr(colon + 1));
  if (!range || !level || *level < range->least || *level > range->most) {
    const std::string allowed =
        range ? "from " + std::to_string(range->least) + " to " + std::to_string(range->most) : "not supported";
    return fail(errc::invalid_argument, "the compression level for " + std::string(name_of(*type)) + " is " + allowed);
  }
  return protocol::compression{*type, *level};
}

result<std::string> unescape(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\\') {
      out += text[i];
      continue;
    }
    const char what = ++i < text.size() ? text[i] : '\0';
    if (what == 'x' && i + 2 < text.size()) {
      unsigned code = 0;
      const auto [end, status] = std::from_chars(text.data() + i + 1, text.data() + i + 3, code, 16);
      if (status != std::errc{} || end != text.data() + i + 3)
        return bad(text, "a valid string: \\x requires two hex digits");
      out += static_cast<char>(code);
      i += 2;
      continue;
    }
    constexpr std::string_view names = "ntr0\\";
    constexpr std::string_view values{"\n\t\r\0\\", 5};
    const auto at = what == '\0' ? std::string_view::npos : names.find(what);
    if (at == std::string_view::npos)
      return bad(text, "a valid string: supported escapes are \\n \\t \\r \\0 \\\\ \\xHH");
    out += values[at];
  }
  return out;
}

std::string format_bytes(double bytes) {
  constexpr std::array units{"B", "KiB", "MiB", "GiB", "TiB"};
  std::size_t unit_index = 0;
  while (bytes >= 1024 && unit_index + 1 < units.size()) {
    bytes /= 1024;
    ++unit_index;
  }
  char text[32];
  std::snprintf(text, sizeof text, unit_index == 0 ? "%.0f %s" : "%.1f %s", bytes, units[unit_index]);
  return text;
}

std::string format_count(double count) {
  constexpr std::array units{"", "k", "M", "G"};
  std::size_t unit_index = 0;
  while (count >= 1000 && unit_index + 1 < units.size()) {
    count /= 1000;
    ++unit_index;
  }
  char text[32];
  std::snprintf(text, sizeof text, unit_index == 0 ? "%.0f%s" : "%.2f%s", count, units[unit_index]);
  return text;
}

result<position_spec> parse_position(std::string_view text, std::int64_t now_ms) {
  using kind = position_spec::kind;
  if (text == "beginning" || text == "earliest") return position_spec{kind::beginning, 0};
  if (text == "end" || text == "latest") return position_spec{kind::end, 0};
  if (text.starts_with("time:")) {
    auto ms = parse_time_ms(text.substr(5), now_ms);
    if (!ms) return ms.error();
    return position_spec{kind::time, *ms};
  }
  const auto value = number<std::int64_t>(text);
  if (!value) return bad(text, "a position: beginning, end, an offset, -COUNT before the end, or time:TIME");
  if (text.starts_with('-')) return position_spec{kind::last, -*value};
  return position_spec{kind::offset, *value};
}

result<parsed_line> parse_line(std::string_view line, const line_format& format) {
  parsed_line out;
  if (format.header_separator) {
    const auto at = line.find(*format.header_separator);
    if (at == std::string_view::npos) return bad(line, "a valid line: the header separator is missing");
    std::string_view headers = line.substr(0, at);
    line.remove_prefix(at + format.header_separator->size());
    while (!headers.empty()) {
      const auto comma = headers.find(',');
      const std::string_view one = headers.substr(0, comma);
      const auto equals = one.find('=');
      if (equals == std::string_view::npos) return bad(one, "a header of the form name=value");
      out.headers.emplace_back(one.substr(0, equals), one.substr(equals + 1));
      headers = comma == std::string_view::npos ? std::string_view{} : headers.substr(comma + 1);
    }
  }
  if (format.key_separator) {
    const auto at = line.find(*format.key_separator);
    if (at == std::string_view::npos) return bad(line, "a valid line: the key separator is missing");
    out.key = line.substr(0, at);
    line.remove_prefix(at + format.key_separator->size());
  }
  if (!line.empty() || !format.empty_is_null) out.value = line;
  return out;
}

}  // namespace jackdaw::admin
