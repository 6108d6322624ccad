// Reassignment plans and Kafka's JSON files for them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/broker_ids.hpp"
#include "jackdaw/admin/json_input.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/placement/planner.hpp"

namespace jackdaw::admin {

using placement::partition_move;
using placement::plan_broker;
using placement::plan_goal;
using placement::plan_moves;
using placement::plan_partition;

// Kafka's format: {"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}. `from` stays empty.
// Without `with_directories` a plan that names any in "log_dirs" is refused.
result<std::vector<partition_move>> parse_moves(std::string_view text, bool with_directories = false,
                                                second_json_object second = second_json_object::reject);
// The "stages" of a plan, each in the same format, or its "partitions" as the only stage. Accepts log directories.
result<std::vector<std::vector<partition_move>>> parse_stages(std::string_view text);
std::string format_moves(const std::vector<partition_move>& moves);
// Kafka's list of topics to plan for: {"version":1,"topics":[{"topic":"t"}]}.
result<std::vector<std::string>> parse_topic_list(std::string_view text);
// Kafka's list of partitions for elections, sorted: {"partitions":[{"topic":"t","partition":0}]}.
result<std::vector<std::pair<std::string, partition_id>>> parse_partition_list(std::string_view text);

}  // namespace jackdaw::admin
