// Reads a stopped Kafka node and converts it in memory. Changes no file.
#pragma once

#include <string>
#include <vector>

#include "../partitions/legacy_segments.hpp"
#include "jackdaw/migration/import.hpp"

namespace jackdaw::migration::importing {

struct node_survey {
  import_report report;
  std::string fingerprint;
  std::vector<std::vector<std::byte>> parts;  // the metadata, then the inventory's `state`
  partitions::legacy_plan legacy{};
};

result<node_survey> survey_node(const locked_node& node, const broker_config& config);

}  // namespace jackdaw::migration::importing
