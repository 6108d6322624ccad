// What is different with streams groups (KIP-1071): members have tasks, and the group has a topology.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

// False when it is no streams group, or the broker doesn't know them.
bool describe_streams(coordinators& directory, const std::string& name, group_description& out);

struct topology_node {
  enum class kind : std::int8_t { source = 1, processor = 2, sink = 3 };  // Kafka's numbers
  kind type = kind::processor;
  std::string name;
  std::vector<std::string> topics;  // that a source reads, or a sink writes
  std::vector<std::string> stores;
  std::vector<std::string> successors;
};
struct subtopology_nodes {
  std::string id;  // empty: the nodes fill a global store
  std::vector<topology_node> nodes;
};
// As the application has described it; nothing when the broker has no description.
std::optional<std::vector<subtopology_nodes>> describe_topology(coordinators& directory, const std::string& name);

}  // namespace jackdaw::admin
