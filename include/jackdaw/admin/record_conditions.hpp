// The conditions of a search. They are data, so the time to test one is linear in the size of the record.
// docs/reference/record-rules.md defines the comparisons.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"

namespace jackdaw::admin {

inline constexpr std::size_t record_conditions_max = 32;
inline constexpr std::size_t record_columns_max = 32;
inline constexpr std::size_t record_path_bytes_max = 1024;
inline constexpr std::size_t condition_value_bytes_max = 4096;

enum class record_section { value, key, header, timestamp, partition, at };

// As text: "value.customer.id", "value", "key", "key.region", "header.trace-id", "timestamp", "partition", "offset".
struct record_field {
  record_section section = record_section::value;
  // In the decoded key or value, or the header's key. A dot separates two names or is part of one, without escaping.
  std::string path{};
};
result<record_field> parse_record_field(std::string_view text);
std::string to_string(const record_field& field);

// not_equals, not_contains and missing are the negations of equals, contains and exists. Null does not exist.
enum class comparison {
  equals,
  not_equals,
  less,
  less_or_equal,
  greater,
  greater_or_equal,
  contains,
  not_contains,
  starts_with,
  exists,
  missing,
};

struct record_condition {
  record_field field;
  comparison op = comparison::equals;
  // A time such as "-1h" is relative to the first step of the scan, whose time the cursor keeps.
  std::string value{};
  bool ignores_case = false;
};
// "value.amount > 100.00", "header.trace-id exists". The operators are =, !=, <, <=, >, >=, contains, not_contains,
// starts_with, exists and missing. The field and the value can have single or double quotes. A value that could be a
// phrase or a list must have them, and a quote is doubled inside a value with the same quotes.
result<record_condition> parse_record_condition(std::string_view text);
// Checks the sizes, and that the operator and the value apply to the field. scan_records also does this.
result<void> check_record_condition(const record_condition& condition);

enum class condition_match { all, any };

// A condition that was tested on at least one record. If no step of a search could compare it, its field is probably
// misspelled or has another type, and the caller must report that.
struct tested_condition {
  std::string condition;     // "value.amount > 100"
  bool is_compared = false;  // a record had the field, with a value of the operand's type
};
std::string to_string(const record_condition& condition);
// Adds the conditions of one step to those of the earlier steps.
void merge_tested_conditions(std::vector<tested_condition>& total, const std::vector<tested_condition>& step);

}  // namespace jackdaw::admin
