// Tables as Kafka's tools print them. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace jackdaw::cli {

struct padded_column {
  std::string_view title;
  std::size_t width_min = 15;
  bool is_shown = true;
};

class padded_rows {
 public:
  explicit padded_rows(std::vector<padded_column> columns);

  // A cell for each column, shown or not.
  void add(std::vector<std::string> row) { rows_.push_back(std::move(row)); }
  // A space between the columns.
  std::string with_spaces() const;
  // A tab behind each column; a column is no wider than its texts.
  std::string with_tabs() const;

 private:
  std::string text(bool has_tabs) const;

  std::vector<padded_column> columns_;
  std::vector<std::vector<std::string>> rows_;  // the first has the titles
};

}  // namespace jackdaw::cli
