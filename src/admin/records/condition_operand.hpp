// The value in the text of a condition.
#pragma once

#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw::admin {

struct condition_operand {
  std::string_view text;
  // It is neither one word nor one quoted string. Released scripts have such values, so they are accepted.
  bool is_rest_of_line = false;
};

// `text` is everything after the operator. Fails if that looks like more than a value, such as a second condition.
result<condition_operand> parse_condition_operand(std::string_view text);

}  // namespace jackdaw::admin
