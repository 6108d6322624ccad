#include "paging.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "errors.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::console {
namespace {

json_scalar cell_of(const json_field& column, const void* row) {
  json_scalar cell;
  column.visit(row, [&](std::string_view, const void* value) { cell = scalar_of(*column.type, value); });
  return cell;
}

bool row_contains(const json_type& type, const void* row, const std::string& needle) {
  return std::ranges::any_of(type.fields, [&](const json_field& column) {
    if (!column.is_searchable || !column.type->is_scalar()) return false;
    auto cell = cell_of(column, row);
    auto* text = std::get_if<std::string>(&cell);
    return text != nullptr && to_lower(*text).find(needle) != std::string::npos;
  });
}

const json_field* sort_column(const json_type& row, const std::string& name) {
  const auto* column = row.find(name);
  if (name.empty() || (column != nullptr && column->type->is_scalar())) return column;
  throw api_error(400, fmt::format("Invalid value {} for sort: expected one of {}", quoted_input(name),
                                   fmt::join(sortable_fields(row), ", ")));
}

}  // namespace

inline json_type describe(tag<sort_order>) {
  return enum_type<sort_order>({{"asc", sort_order::ascending}, {"desc", sort_order::descending}});
}

json_type describe(tag<list_query>) {
  using T = list_query;
  return object_type(
      {}, {field("q", &T::q, "Only items whose name or other text contains this string").range(0, 1000),
           field("sort", &T::sort, "The field to sort by. Null sorts last."), field("order", &T::order, "Default: asc"),
           field("offset", &T::offset, "Items to skip"), field("limit", &T::limit, "Default: 100").range(1, 1000)});
}

std::vector<std::string_view> sortable_fields(const json_type& row) {
  std::vector<std::string_view> names;
  for (const auto& column : row.fields)
    if (column.type->is_scalar()) names.push_back(column.name);
  return names;
}

page<std::size_t> select_page(const list_query& query, const json_type& list, const void* rows) {
  const auto* column = sort_column(*list.element, query.sort);
  const auto needle = to_lower(query.q);
  std::vector<json_scalar> keys;
  std::vector<std::size_t> matches;
  list.for_each(rows, [&](std::string_view, const void* row) {
    if (needle.empty() || row_contains(*list.element, row, needle)) matches.push_back(keys.size());
    keys.push_back(column == nullptr ? static_cast<std::int64_t>(keys.size()) : cell_of(*column, row));
  });
  const auto precedes = [&](std::size_t a, std::size_t b) {
    if (keys[a].index() != keys[b].index()) return std::holds_alternative<std::monostate>(keys[b]);
    const auto order = keys[a] <=> keys[b];
    if (std::is_eq(order)) return a < b;
    return std::is_lt(order) == (query.order == sort_order::ascending);
  };
  const auto first = matches.begin() + static_cast<std::ptrdiff_t>(std::min(query.offset, matches.size()));
  const auto last = first + std::min(static_cast<std::ptrdiff_t>(query.limit), matches.end() - first);
  std::partial_sort(matches.begin(), last, matches.end(), precedes);
  return {{first, last}, matches.size(), query.offset, query.limit};
}

}  // namespace jackdaw::console
