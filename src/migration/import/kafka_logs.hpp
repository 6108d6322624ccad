// Finds the logs that an import converts.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/migration/layout.hpp"

namespace jackdaw::migration::importing {

struct internal_log {
  log::topic_partition tp;
  std::size_t directory = 0;  // an index into locked_node::directories()
  std::string name;
  std::string path;
  bool is_future = false;
};

result<std::vector<internal_log>> list_internal_logs(const locked_node& node);

// Changes when Kafka writes to the metadata log or an internal topic, or when the node's roles or disks change. It
// parses no log, so it also covers corrupt ones, and it does not depend on mount points or file times.
result<std::string> kafka_fingerprint(const locked_node& node, const broker_config& config);

}  // namespace jackdaw::migration::importing
