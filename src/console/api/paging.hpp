// Filters, sorts and pages lists.
#pragma once

#include "json_type.hpp"

namespace jackdaw::console {

enum class sort_order { ascending, descending };

struct list_query {
  std::string q;
  std::string sort;  // a scalar field; empty: the handler's order
  sort_order order = sort_order::ascending;
  std::size_t offset = 0;
  std::size_t limit = 100;
};
json_type describe(tag<list_query>);

// A route that returns a page accepts the parameters of list_query.
template <class Row>
struct page {
  using row = Row;

  std::vector<Row> items;
  std::size_t total = 0;
  std::size_t offset = 0;
  std::size_t limit = 0;
};

template <class Row>
json_type describe(tag<page<Row>>) {
  using T = page<Row>;
  return object_type({}, {field("items", &T::items), field("total", &T::total, "Matching items on all pages"),
                          field("offset", &T::offset), field("limit", &T::limit)});
}

std::vector<std::string_view> sortable_fields(const json_type& row);

// The indexes of the rows on the requested page. The sort is stable, and null sorts last in both directions.
page<std::size_t> select_page(const list_query& query, const json_type& list, const void* rows);

template <class Row>
page<Row> paginate(const list_query& query, std::vector<Row> rows) {
  const auto selected = select_page(query, type_of<std::vector<Row>>(), &rows);
  page<Row> out{{}, selected.total, selected.offset, selected.limit};
  for (const auto index : selected.items) out.items.push_back(std::move(rows[index]));
  return out;
}

}  // namespace jackdaw::console
