// New versions of subjects.
#pragma once

#include "inquiry.hpp"

namespace jackdaw::registry {

refusable<rest_decision> register_version(const inquiry& q);
// POST …/versions/N/tags: registers that version's schema with other tags, metadata or rules as the next version.
refusable<rest_decision> register_with_tags(const inquiry& q);

}  // namespace jackdaw::registry
