// JSON whose numbers keep their kind: 1.0 is read and written as 1.0, since in a schema it isn't the whole number 1.
// Whole numbers of more than 64 bits become real ones.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw::schema {

// One JSON value, with C and C++ comments, as Java's readers of schemas allow them. errc::too_large: nested deeper than
// `depth_max`; errc::invalid_argument says at which byte the text stops to be JSON.
result<boost::json::value> read_json(std::string_view text, std::size_t depth_max);

// Like read_json, but a number that is not a 64-bit integer keeps its spelling, because a double would round it.
// Such a number is stored as a marked string: call spelling_of before treating a value as a string.
result<boost::json::value> read_exact_json(std::string_view text, std::size_t depth_max);
std::optional<std::string_view> spelling_of(const boost::json::value& value) noexcept;

// These append to `out` what Java's registry would write: no white space, only escapes that JSON needs.
void write_json(std::string& out, const boost::json::value& value);
void write_text(std::string& out, std::string_view text);  // with its quotes
// "1.0", "1.5E10"; what JSON has no number for is a text: "NaN", "Infinity".
void write_number(std::string& out, double number);
void write_number(std::string& out, float number);

// The beginning of a text that is to be shown, with "..." in place of the rest.
std::string shortened(std::string text, std::size_t bytes_max);

inline std::string_view view_of(const boost::json::string& text) noexcept { return {text.data(), text.size()}; }

}  // namespace jackdaw::schema
