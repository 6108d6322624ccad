// Schemas that users bring, parsed with all that they refer to, in the form in which the registry stores and compares.
#pragma once

#include <memory>
#include <vector>

#include "inquiry.hpp"
#include "jackdaw/schema/schema.hpp"
#include "schema_request.hpp"

namespace jackdaw::registry {

struct candidate {
  schema::schema_ptr parsed;
  std::shared_ptr<const metadata::registered_schema> schema;
};

// Old ones are stored or imported.
using schema::schema_age;

// `subject`: what references without a context of their own count from. Whatever a new schema refers to must be there;
// old ones may refer to versions that were deleted softly since. The caller needs permission to read every direct and
// transitive reference, because even a parse error can reveal the contents of a referenced schema.
refusable<candidate> parse_candidate(const inquiry& q, const subject_name& subject, schema_request request,
                                     schema_age age, bool must_normalize);

// Whether the caller will see what a schema refers to, and so needs the right to read it.
enum class shown_references : bool { no, yes };

// A stored one. It may fail: a subject that it refers to may have been deleted permanently.
refusable<schema::schema_ptr> parse_stored(const inquiry& q, const subject_name& subject,
                                           const metadata::registered_schema& schema,
                                           shown_references shown = shown_references::yes);

}  // namespace jackdaw::registry
