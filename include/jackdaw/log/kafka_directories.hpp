// Data directories of Apache Kafka. Their partitions look like Jackdaw's, but the metadata log has another format, so a
// start must end before it has changed a file there.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

// errc::invalid_argument, with the way to move the records over, if one of a node's directories is Kafka's. Only reads.
result<void> refuse_kafka_directories(disk& d, const std::vector<std::string>& paths);

}  // namespace jackdaw::log
