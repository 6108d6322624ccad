// The PackedOffsets encoding, which stores a topic and a commit time once instead of for each partition.
#pragma once

#include "jackdaw/metadata/records.hpp"

namespace jackdaw::metadata {

namespace wire {
class Record;
class PackedOffsets;
}  // namespace wire

// False if the record has no offsets to pack.
bool pack_offsets(const record& from, wire::Record& to);
result<record> unpack_offsets(const wire::PackedOffsets& from);

}  // namespace jackdaw::metadata
