// Keeps local schema IDs apart from those that the source of a cluster link will assign.
#pragma once

#include <cstdint>
#include <optional>

#include "inquiry.hpp"

namespace jackdaw::registry {

// The new `last_schema_id` of a context that has just copied `mirrored_id`; nothing if enough IDs are reserved already.
// The reservation outlasts the link, because a lost source may have assigned IDs that were never copied.
std::optional<std::int32_t> reservation_after(const inquiry& q, std::int32_t last_id, std::int32_t mirrored_id);

// The ID after which a local registration continues. It skips IDs if a link has yet to reserve any in the context.
std::int32_t last_unavailable_id(const inquiry& q, std::int32_t last_id);

}  // namespace jackdaw::registry
