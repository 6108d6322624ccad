// Fields at the top of a schema, or in any Protobuf message, against the names that its metadata reserves.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/metadata/registry_changes.hpp"

namespace jackdaw::registry {

// What is wrong, in Confluent's sentences; empty if nothing is. `last`: the version before; null if there is none.
std::vector<std::string> reserved_field_faults(const metadata::registered_schema& schema,
                                               const metadata::registered_schema* last);

}  // namespace jackdaw::registry
