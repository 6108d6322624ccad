// The file of `jackdaw group reset --from-file`, as Kafka's tools, people and spreadsheets write it.
#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <vector>

#include "common/csv_reader.hpp"
#include "jackdaw/admin/offset_reset.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

// Without the empty fields that spreadsheets leave at the end. None if the line is not valid CSV.
std::vector<std::string> fields_of(std::string_view line, char separator) {
  const auto row = split_csv_row(line, separator, true, true).value();
  if (!row.problem.empty()) return {};
  std::vector<std::string> out;
  for (const auto& cell : row.cells) out.emplace_back(cell.is_quoted ? std::string_view(cell.text) : trim(cell.text));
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
std::optional<offset_columns> columns_named_in(const std::vector<std::string>& names) {
  const auto column = [&names](std::string_view wanted) -> std::optional<std::size_t> {
    const auto is_it = [wanted](const std::string& name) { return equal_ignoring_case(name, wanted); };
    if (std::ranges::count_if(names, is_it) != 1) return std::nullopt;
    return static_cast<std::size_t>(std::ranges::find_if(names, is_it) - names.begin());
  };
  const auto topic = column("topic");
  const auto partition = column("partition");
  const auto at = column("offset") ? column("offset") : column("new-offset");
  if (!topic || !partition || !at) return std::nullopt;
  return offset_columns{column("group"), *topic, *partition, *at, names.size()};
}

struct offset_line {
  std::optional<std::string> group;
  std::string topic;
  partition_id partition;
  offset at;
};

std::optional<offset_line> read_offset_line(std::vector<std::string> fields,
                                            const std::optional<offset_columns>& header) {
  const auto is = header.value_or(fields.size() == 4 ? offset_columns{0, 1, 2, 3, 4} : offset_columns{});
  if (fields.size() > is.count) return std::nullopt;
  fields.resize(is.count);
  const auto partition = natural<std::int32_t>(fields[is.partition]);
  const auto at = natural<std::int64_t>(fields[is.offset]);
  if (!partition || !at || fields[is.topic].empty()) return std::nullopt;
  const auto group = is.group ? std::optional(fields[*is.group]) : std::nullopt;
  return offset_line{group, fields[is.topic], partition_id{*partition}, offset{*at}};
}

// As in a record import, the first row determines the separator of the whole file.
char separator_of_offsets(std::string_view first_line) {
  for (const char separator : {',', ';', '\t', '|'}) {
    const auto fields = fields_of(first_line, separator);
    if (columns_named_in(fields) || read_offset_line(fields, std::nullopt)) return separator;
  }
  return ',';
}

}  // namespace

result<file_offsets> parse_offsets_file(std::string_view text, std::string_view group, group_column column) {
  file_offsets out;
  std::optional<offset_columns> header;
  std::optional<char> separator;
  std::optional<bool> has_groups;
  for (int number = 1; !text.empty(); ++number) {
    const auto untrimmed = text.substr(0, file_line_size(text, true).value());
    const auto line = trim(untrimmed);
    text.remove_prefix(untrimmed.size());
    if (line.find_first_not_of(",;\t| ") == std::string_view::npos) continue;
    if (!separator) {
      if (declared_csv_separator(untrimmed)) continue;
      separator = separator_of_offsets(line);
      header = columns_named_in(fields_of(line, *separator));
      if (header) continue;
    }
    const auto read = read_offset_line(fields_of(line, *separator), header);
    if (!read) {
      return fail(errc::invalid_argument,
                  fmt::format("line {0} is '{1}'; expected topic{2}partition{2}offset, with numbers in digits only",
                              number, line, *separator));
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
    if (!read->group || *read->group == group) out[{read->topic, read->partition}] = read->at;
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
