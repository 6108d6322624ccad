// Writes the series of one name, and what is said of them all before the first.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/metrics/exposition.hpp"
#include "jackdaw/metrics/samples.hpp"
#include "jackdaw/metrics/table.hpp"

namespace jackdaw::metrics {

inline constexpr std::string_view counter_ending = "_total";

class family_text {
 public:
  // All outlive it. It is written at the end of `out`.
  family_text(std::string& out, exposition_format format, const metric_row& row, const metric_name& name);

  void write(const samples::sample& s) { write_series({}, s.labels, {}, s.value); }
  void write(const samples::times& t);
  // The head was written, with an earlier part of the series.
  void skip_head() noexcept { has_begun_ = true; }
  // Whether the name has all of the metric's labels, and so all of its series.
  bool has_all_labels() const noexcept;

 private:
  struct label {
    std::string_view name;
    std::string_view second_name;  // may be empty
  };

  void write_series(std::string_view ending, label_set values, std::string_view limit, double value);
  void write_label(char before, std::string_view name, std::string_view text);
  void write_summary(const samples::times& t);
  void write_histogram(const samples::times& t);
  void write_head();

  std::string& out_;
  exposition_format format_;
  const metric_row& row_;
  const metric_name& name_;
  std::vector<label> labels_;
  bool has_begun_ = false;
};

}  // namespace jackdaw::metrics
