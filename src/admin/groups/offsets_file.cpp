// The file of `jackdaw group reset --from-file`, as Kafka's tools, people and spreadsheets write it.
#include <algorithm>
#include <charconv>
#include <vector>

#include "jackdaw/admin/offset_reset.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::string_view separators = ",;\t|";

std::string_view without_blanks(std::string_view text) {
  while (text.starts_with(' ') || text.starts_with('\t')) text.remove_prefix(1);
  while (text.ends_with(' ') || text.ends_with('\t') || text.ends_with('\r')) text.remove_suffix(1);
  return text;
}

// Without the empty fields that spreadsheets leave at the end.
std::vector<std::string_view> fields_of(std::string_view line, char separator) {
  std::vector<std::string_view> out;
  for (bool is_last = false; !is_last;) {
    const auto begin = line.find_first_not_of(' ');
    const bool is_quoted = begin != std::string_view::npos && line[begin] == '"';
    const auto end = line.find(separator, is_quoted ? line.find('"', begin + 1) : 0);
    auto field = without_blanks(line.substr(0, end));
    if (field.size() >= 2 && field.starts_with('"') && field.ends_with('"')) field = field.substr(1, field.size() - 2);
    out.push_back(field);
    is_last = end == std::string_view::npos;
    if (!is_last) line.remove_prefix(end + 1);
  }
  while (!out.empty() && out.back().empty()) out.pop_back();
  return out;
}

template <class T>
std::optional<T> natural(std::string_view text) {
  T value{};
  const auto [end, status] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (status != std::errc{} || end != text.data() + text.size() || value < 0) return std::nullopt;
  return value;
}

struct offset_columns {
  std::optional<std::size_t> group;
  std::size_t topic = 0;
  std::size_t partition = 1;
  std::size_t offset = 2;
  std::size_t count = 3;
};

// Nothing: the line is no header row.
std::optional<offset_columns> columns_named_in(std::string_view line) {
  for (const char separator : separators) {
    const auto names = fields_of(line, separator);
    const auto column = [&names](std::string_view wanted) -> std::optional<std::size_t> {
      const auto is_it = [wanted](auto name) { return to_lower(name) == wanted; };
      if (std::ranges::count_if(names, is_it) != 1) return std::nullopt;
      return static_cast<std::size_t>(std::ranges::find_if(names, is_it) - names.begin());
    };
    const auto topic = column("topic");
    const auto partition = column("partition");
    const auto at = column("offset") ? column("offset") : column("new-offset");
    if (topic && partition && at) return offset_columns{column("group"), *topic, *partition, *at, names.size()};
  }
  return std::nullopt;
}

struct offset_line {
  std::optional<std::string_view> group;
  std::string_view topic;
  partition_id partition;
  offset at;
};

std::optional<offset_line> read_offset_line(std::string_view line, const std::optional<offset_columns>& header) {
  for (const char separator : separators) {
    auto fields = fields_of(line, separator);
    const auto is = header.value_or(fields.size() == 4 ? offset_columns{0, 1, 2, 3, 4} : offset_columns{});
    if (fields.size() > is.count) continue;
    fields.resize(is.count);
    const auto partition = natural<std::int32_t>(fields[is.partition]);
    const auto at = natural<std::int64_t>(fields[is.offset]);
    if (!partition || !at || fields[is.topic].empty()) continue;
    const auto group = is.group ? std::optional(fields[*is.group]) : std::nullopt;
    return offset_line{group, fields[is.topic], partition_id{*partition}, offset{*at}};
  }
  return std::nullopt;
}

}  // namespace

result<file_offsets> parse_offsets_file(std::string_view text, std::string_view group, group_column column) {
  file_offsets out;
  std::optional<offset_columns> header;
  bool is_first = true;
  std::optional<bool> has_groups;
  for (int number = 1; !text.empty(); ++number) {
    const auto line = without_blanks(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
    const bool names_separator = is_first && line.starts_with("sep=");  // for Excel
    if (names_separator || line.find_first_not_of(",;\t| ") == std::string_view::npos) continue;
    if (std::exchange(is_first, false)) {
      header = columns_named_in(line);
      if (header) continue;
    }
    const auto read = read_offset_line(line, header);
    if (!read) {
      return fail(errc::invalid_argument, "line " + std::to_string(number) + " is '" + std::string(line) +
                                              "'; expected topic,partition,offset, with numbers in digits only");
    }
    if (!read->group && column == group_column::required) {
      return fail(
          errc::invalid_argument,
          "line " + std::to_string(number) +
              " has no group column; specify exactly one --group, or use lines of group,topic,partition,offset");
    }
    if (std::exchange(has_groups, read->group.has_value()) == !read->group) {
      return fail(errc::invalid_argument,
                  "line " + std::to_string(number) +
                      " has different columns than the previous line; specify the group on every line or on none");
    }
    if (read->group.value_or(group) == group) out[{std::string(read->topic), read->partition}] = read->at;
  }
  return out;
}

std::string format_offsets_file(const file_offsets& offsets) {
  std::string out;
  for (const auto& [tp, at] : offsets) {
    out += tp.first + ',' + std::to_string(tp.second.value()) + ',' + std::to_string(at.value()) + '\n';
  }
  return out;
}

}  // namespace jackdaw::admin
