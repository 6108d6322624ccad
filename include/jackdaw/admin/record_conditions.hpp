// The conditions of a search. They are data, so the time to test one is linear in the size of the record.
#pragma once

#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw::admin {

enum class record_section { value, key, header, timestamp, partition, at };

// As text: "value.customer.id", "value", "key", "key.region", "header.trace-id", "timestamp", "partition", "offset".
struct record_field {
  record_section section = record_section::value;
  std::string path{};  // in the decoded key or value, or the header's key
};
result<record_field> parse_record_field(std::string_view text);
std::string to_string(const record_field& field);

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
  std::string value{};
  bool ignores_case = false;
};
// "value.amount > 100.00", "header.trace-id exists". A time such as "-1h" is relative to `now_ms`.
result<record_condition> parse_record_condition(std::string_view text, std::int64_t now_ms);

enum class condition_match { all, any };

}  // namespace jackdaw::admin
