// A list that people and scripts see with other names or units, declared once.
#pragma once

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "table.hpp"

namespace jackdaw::cli {

template <class Row>
struct listed_field {
  std::string title;  // on the screen; empty: it isn't shown there
  std::string key;    // in JSON; empty: it isn't printed there
  std::function<cell(const Row&)> value;
  cell (*for_people)(const cell&) = nullptr;  // makes an amount readable, which then stands right
};

template <class Row>
using listing = std::vector<listed_field<Row>>;

// Of the first `most` rows.
template <class Row>
table table_of(const listing<Row>& fields, const std::vector<Row>& rows, bool is_json, std::size_t most) {
  auto chosen = fields;
  std::erase_if(chosen, [is_json](const auto& f) { return (is_json ? f.key : f.title).empty(); });
  std::vector<column> columns;
  for (const auto& f : chosen) columns.push_back({is_json ? f.key : f.title, f.for_people != nullptr});
  table out(std::move(columns));
  for (std::size_t i = 0; i < std::min(rows.size(), most); ++i) {
    std::vector<cell> cells;
    for (const auto& f : chosen) {
      auto value = f.value(rows[i]);
      cells.push_back(is_json || f.for_people == nullptr ? std::move(value) : f.for_people(value));
    }
    out.add(std::move(cells));
  }
  return out;
}

}  // namespace jackdaw::cli
