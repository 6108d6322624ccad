// Tags in a schema's text, as calls of the interface find and change them.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "inquiry.hpp"
#include "jackdaw/schema/schema.hpp"

namespace jackdaw::registry {

// Adds `schemaTags` to an answer, if the query has `findTags`.
refusable<void> put_found_tags(const inquiry& q, const metadata::registered_schema& schema, boost::json::object& into);

// The text after the changes that two fields of a body list; either field may be null.
refusable<std::string> with_changed_tags(schema::schema_type type, const std::string& text,
                                         const boost::json::value* to_add, const boost::json::value* to_remove);

}  // namespace jackdaw::registry
