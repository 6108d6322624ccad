#pragma once

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema::json_schema {

// parsed_schema::why_unreadable() of two JSON schemas under compatibility_policy::lenient.
std::vector<difference> why_unreadable_leniently(const parsed_schema& reader, const parsed_schema& writer,
                                                 std::size_t count_max);

}  // namespace jackdaw::schema::json_schema
