// JSON files that users pass to commands. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw::admin {

// Kafka's tools ignore a second object, such as the proposal after the current assignment in the output of --generate.
enum class second_json_object : bool { ignore, reject };

// Parses the first value and ignores the text after it, so that saved tool output is valid input. An error gives the
// line and column.
result<boost::json::value> parse_first_json_value(std::string_view text,
                                                  second_json_object second = second_json_object::ignore);

}  // namespace jackdaw::admin
