// An example value of a JSON schema, for a person to edit.
#pragma once

#include <string>

#include "json/node.hpp"

namespace jackdaw::schema::json_schema {

// The size is bounded. Constraints that need a search, such as `pattern` and `not`, can remain unsatisfied.
std::string value_template(const schema_node& schema);

// The JSON text of the schema's `default`, its first example, or a value of its `format`. Null if it has none.
std::unique_ptr<const std::string> example_of(const json_object& schema);

}  // namespace jackdaw::schema::json_schema
