// Every reason for which a record that Protobuf could parse is refused.
#pragma once

#include "jackdaw/base/result.hpp"

namespace jackdaw::metadata {

namespace wire {
class Record;
}

// errc::unsupported: a version, kind or number that a newer program may know. errc::corrupt: a value that can't be.
result<void> check_record(const wire::Record& message);

}  // namespace jackdaw::metadata
