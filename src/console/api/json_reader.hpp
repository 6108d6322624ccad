// Parses and validates requests. Throws an api_error that names the field and the expected value.
#pragma once

#include "jackdaw/http/message.hpp"
#include "json_type.hpp"

namespace jackdaw::console {

// The limit for strings without a `range`. Longer strings cannot be encoded in Kafka requests.
inline constexpr std::int64_t default_string_bytes_max = 32767;

// Unknown fields are rejected, because a misspelled option must not widen a change.
void read_json(std::string_view text, const json_type& type, void* target);
// Reads path and query parameters into an object. An array's parameter can be repeated.
void read_parameters(const http::header_list& parameters, const json_type& type, void* target);

// An upper estimate of the memory that read_json and its result need.
std::size_t parsed_size(std::string_view text) noexcept;

}  // namespace jackdaw::console
