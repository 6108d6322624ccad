// A partition that its elected leader does not serve yet, as that broker reports it
// (docs/development/formats/activity.md).
#pragma once

#include <string>

#include "jackdaw/base/ids.hpp"

namespace jackdaw {

struct unready_leader {
  std::string topic;
  partition_id partition;
  std::string obstacle;  // such as "this replica is recovering from its backup"
};

}  // namespace jackdaw
