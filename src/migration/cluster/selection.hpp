// Which nodes an import needs, and whose copy of each log it takes. Pure.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "jackdaw/migration/import_session.hpp"

namespace jackdaw::migration {

using member_map = std::map<broker_id, const import_member*>;

// Index 0 is the node's metadata part; the state parts follow.
struct part_source {
  broker_id node;
  std::int32_t index = 0;
  auto operator<=>(const part_source&) const = default;
};
// Null if the index is out of range.
const part_info* part_at(const node_inventory& inventory, std::int32_t index);

struct import_roster {
  broker_id metadata_source;
  broker_id coordinator;                   // -1 if no voter is known, or all are skipped
  std::vector<initial_controller> voters;  // in ID order, with the current address and directory of those present
  std::vector<broker_id> required;
  std::optional<import_status> obstacle;
};
// `present` includes this node. Of equal copies, its own are selected.
import_roster make_roster(const member_map& present, const import_session_options& options);

struct state_selection {
  std::vector<part_source> sources;

  std::vector<std::string> unavailable;  // partitions whose eligible copies are all missing
};
state_selection select_state(const std::vector<internal_partition>& partitions, const member_map& present,
                             broker_id self);

// "node 1", "nodes 1, 2"
std::string describe_nodes(const std::vector<broker_id>& ids);
// The first few, and the number of others.
std::string describe_logs(const std::vector<std::string>& names);

}  // namespace jackdaw::migration
