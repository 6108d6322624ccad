#include "padded_rows.hpp"

#include <algorithm>

#include "kit/table.hpp"

namespace jackdaw::cli {

padded_rows::padded_rows(std::vector<padded_column> columns) : columns_(std::move(columns)), rows_(1) {
  for (const auto& c : columns_) rows_.front().emplace_back(c.title);
}

std::string padded_rows::with_spaces() const { return text(false); }

std::string padded_rows::with_tabs() const { return text(true); }

std::string padded_rows::text(bool has_tabs) const {
  std::vector<std::size_t> widths;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    widths.push_back(has_tabs ? 0 : columns_[i].width_min);
    for (const auto& row : rows_) widths[i] = std::max(widths[i], display_width(row.at(i)));
  }
  std::string out;
  for (const auto& row : rows_) {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      if (!columns_[i].is_shown) continue;
      out += row[i];
      out.append(widths[i] - display_width(row[i]), ' ');
      out += has_tabs ? '\t' : ' ';
    }
    while (out.ends_with(' ')) out.pop_back();
    out += '\n';
  }
  return out;
}

}  // namespace jackdaw::cli
