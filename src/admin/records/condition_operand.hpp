// The value in the text of a condition.
#pragma once

#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw::admin {

// `text` is everything after the operator. Fails unless that is one word or one quoted string.
result<std::string> parse_condition_operand(std::string_view text);

}  // namespace jackdaw::admin
