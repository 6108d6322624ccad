// Cluster events give the audit log the details of an admin change, such as the ACL or the configuration key.
#pragma once

#include <optional>

#include "jackdaw/audit/record.hpp"
#include "jackdaw/events/event.hpp"

namespace jackdaw::broker {

// Nothing unless a client's admin request caused the event.
std::optional<audit::record> audit_record_of(const events::event& e);

}  // namespace jackdaw::broker
