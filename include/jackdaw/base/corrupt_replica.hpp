// A corrupt range of one replica, as its broker reports it (docs/development/formats/activity.md).
#pragma once

#include <string>

#include "jackdaw/base/ids.hpp"

namespace jackdaw {

struct corrupt_replica {
  std::string topic;
  partition_id partition;
  offset first_offset;
  offset last_offset;
  bool is_leader = false;
  bool lacks_copy = false;  // the last attempt found no intact copy
};

}  // namespace jackdaw
