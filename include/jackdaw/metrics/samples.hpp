// The values of all metrics at one time, as they were gathered: first of each shard by itself, then of all together.
//
// Many series have the same label values (a partition has some ten), and each metric has several names. So label values
// are kept once, escaped, and names not at all: they are in the table.
#pragma once

#include <array>
#include <charconv>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/metrics/table.hpp"
#include "jackdaw/metrics/time_histogram.hpp"

namespace jackdaw::metrics {

// A label's value: text, or a number such as a partition's. A view of what it is made from.
class label_value {
 public:
  label_value(std::string_view text) noexcept : text_(text) {}
  label_value(const char* text) noexcept : text_(text) {}
  label_value(const std::string& text) noexcept : text_(text) {}
  template <std::integral Number>
  explicit label_value(Number number) noexcept
      : size_(static_cast<std::size_t>(std::to_chars(digits_, digits_ + sizeof digits_, number).ptr - digits_)) {}
  std::string_view text() const noexcept { return size_ != 0 ? std::string_view(digits_, size_) : text_; }

 private:
  std::string_view text_;
  std::size_t size_ = 0;
  char digits_[20];
};

// The values of a series' labels, escaped, a line end behind each. Lives as long as the samples that gave it.
using label_set = std::string_view;

// May be handed from thread to thread; one at a time.
class samples {
 public:
  struct sample {
    label_set labels;
    double value = 0;
  };
  struct times {
    label_set labels;
    time_distribution value;
  };

  // In the order of the metrics' labels; an empty value leaves its label out. To be used for any number of series.
  label_set keep(std::initializer_list<label_value> values);
  // Not twice for the same metric and labels. Summaries and histograms have times, others have values.
  void add(metric m, double value, label_set labels = {});
  void add(metric m, time_distribution value, label_set labels = {});
  // Those of another shard: what both have becomes one by the metric's merge_rule.
  void merge(samples&& other);
  void erase(metric m) noexcept {
    values_[static_cast<std::size_t>(m)].clear();
    times_[static_cast<std::size_t>(m)].clear();
  }

  // In the order in which they came.
  const std::vector<sample>& of(metric m) const noexcept { return values_[static_cast<std::size_t>(m)]; }
  const std::vector<times>& times_of(metric m) const noexcept { return times_[static_cast<std::size_t>(m)]; }

 private:
  struct block {
    std::unique_ptr<char[]> text;
    std::size_t size = 0;
    std::size_t used = 0;
  };
  char* allocate(std::size_t size);

  std::vector<block> blocks_;  // of label sets; the last one is being filled
  std::string scratch_;
  std::array<std::vector<sample>, metric_count> values_;
  std::array<std::vector<times>, metric_count> times_;
};

}  // namespace jackdaw::metrics
