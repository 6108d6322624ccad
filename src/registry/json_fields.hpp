// Fields of JSON objects that users send. A field that is null is one that isn't there.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "refusal.hpp"

namespace jackdaw::registry {

// The object that `text` is; a user's body may also be empty, which is an object without fields.
refusable<boost::json::object> read_object(std::string_view text);

// Null if there is none, or it is null.
const boost::json::value* field(const boost::json::object& o, std::string_view name) noexcept;

refusable<std::optional<std::string>> text_field(const boost::json::object& o, std::string_view name);
refusable<std::optional<bool>> bool_field(const boost::json::object& o, std::string_view name);
refusable<std::optional<std::int32_t>> int_field(const boost::json::object& o, std::string_view name);
refusable<std::vector<std::string>> texts_field(const boost::json::object& o, std::string_view name);

// Of ASCII letters: users may send levels, modes and other fixed words in any case.
std::string upper_case(std::string_view word);

}  // namespace jackdaw::registry
