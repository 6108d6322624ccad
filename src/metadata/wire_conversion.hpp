// Records to and from their Protobuf messages.
#pragma once

#include "jackdaw/metadata/records.hpp"

namespace jackdaw::metadata {

namespace wire {
class Record;
}

void record_to_wire(const record& from, wire::Record& to);
// `from` has passed check_record (wire_checks.hpp).
void record_from_wire(const wire::Record& from, record& to);

}  // namespace jackdaw::metadata
