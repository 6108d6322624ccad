#pragma once

#include <string>

#include "avro/types.hpp"
#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::schema::avro {

// Whether the bytes are a value of the type, in Avro's binary encoding. errc::corrupt names the field that doesn't fit.
result<void> check_value(const type& of, bytes_view value);

// The same value in Avro's JSON encoding; errc::too_large once that exceeds `json_bytes_max`.
result<std::string> read_value(const type& of, bytes_view value, std::size_t json_bytes_max = SIZE_MAX);
// Like read_value, in the readable JSON style.
result<std::string> read_readable_value(const type& of, bytes_view value, std::size_t json_bytes_max);

}  // namespace jackdaw::schema::avro
