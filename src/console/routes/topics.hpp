// What the topic and cluster routes share.
#pragma once

#include "jackdaw/admin/reassignments.hpp"
#include "routes.hpp"

namespace jackdaw::console {

void add_partition_routes(route_table& routes);
void add_setting_routes(route_table& routes);
void add_topic_restore_routes(route_table& routes);
void add_reassignment_routes(route_table& routes);
void add_balance_routes(route_table& routes);

// Throws 409 CONFIRMATION_REQUIRED if there are warnings that the caller has not accepted.
void require_confirmation(const std::vector<std::string>& warnings, bool is_confirmed);

// Converts a value such as "7d" or "50G" to the key's unit.
std::string setting_in_base_unit(const std::string& name, const std::string& value);

// The result of a change to many partitions, which is not atomic.
struct partition_failure {
  std::string topic;
  partition_id partition;
  std::string message;
};
struct partition_changes {
  std::size_t changed = 0;
  std::vector<partition_failure> failed = {};
};
json_type describe(tag<partition_changes>);

// Throws the first failure if no partition changed.
partition_changes summarize_changes(std::size_t attempted, const std::vector<admin::refused_move>& failures);

}  // namespace jackdaw::console
