#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "avro/types.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::schema::avro {

// A value in Avro's JSON encoding, in its binary one. errc::invalid_argument names the field that doesn't fit.
result<std::vector<std::byte>> write_value(const type& of, const boost::json::value& value);

// The same for JSON text in either style. Without a style, the text is raw, and ambiguous values are rejected.
// On an error about a field, sets `path` to the field's path.
result<std::vector<std::byte>> encode_value(const type& of, std::string_view text, std::optional<json_style> style,
                                            std::string& path);

}  // namespace jackdaw::schema::avro
