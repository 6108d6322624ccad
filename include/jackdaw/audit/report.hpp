// Filters and summarizes stored audit records, and finds what is missing from them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "jackdaw/audit/ocsf.hpp"

namespace jackdaw::audit {

// An empty field matches everything.
struct filter {
  std::string topic{};
  std::string group{};
  std::string principal{};                // the prefix "User:" is optional
  std::vector<std::string> operations{};  // case-insensitive
  std::string result{};                   // as outcome_name returns it
  timestamp_ms since{INT64_MIN};
  timestamp_ms until{INT64_MAX};  // exclusive

  bool overlaps(timestamp_ms first, timestamp_ms last) const noexcept { return last >= since && first < until; }
  bool matches(const record& entry) const;
};

// Adds up the records that have the same client, operation, resource and result.
class summary {
 public:
  // Omits the resources that the filter's topic and group do not select.
  void add(const record& entry, const filter& wanted);
  // Sorted by principal. Each has at most one resource.
  std::vector<record> totals() const;

 private:
  void add_resource(const record& entry, const resource& one);

  std::map<std::vector<std::string>, record> totals_;
};

// What a reader needs to interpret the matching records: the people behind their principals, and inexact ranges.
class annotations {
 public:
  // Takes every record, because a sign-on rarely matches the filter.
  void add(const record& entry, bool is_match);
  std::vector<std::string> lines() const;

 private:
  std::set<std::pair<std::string, std::string>> people_;  // principals and their descriptions
  std::set<std::string> matching_principals_;
  bool has_widened_ranges_ = false;
};

// "0:0-99,200-299 1:0-49"
std::string format_ranges(const std::vector<offset_range>& ranges);

class coverage {
 public:
  using time_formatter = std::string (*)(std::int64_t);

  coverage(filter wanted, time_formatter format_time) : wanted_(std::move(wanted)), format_time_(format_time) {}

  // Takes every record, in the order in which its node wrote it.
  void add(const stored_record& stored);
  // For each series: the period, sequence gaps, and the interruptions within the filter's period.
  std::vector<std::string> lines() const;

 private:
  struct series_state {
    std::vector<offset_range> sequences;
    std::int64_t records = 0;
    timestamp_ms first{INT64_MAX};
    timestamp_ms last{INT64_MIN};
    std::optional<timestamp_ms> stopped_at;
    std::uint64_t suppressed = 0;
    std::vector<std::string> interruptions;
  };

  void add_lifecycle(series_state& state, const record& entry) const;
  std::string period(timestamp_ms first, timestamp_ms last) const;

  filter wanted_;
  time_formatter format_time_;
  std::map<std::tuple<std::string, std::int32_t, std::string>, series_state> series_;
};

}  // namespace jackdaw::audit
