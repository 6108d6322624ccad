// The values of kafka-topics' flags. Pure; failures are thrown.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/broker_ids.hpp"
#include "kit/admin_names.hpp"

namespace jackdaw::cli {

// The names that `pattern` matches whole. A comma in it parts alternatives; spaces, and quotes at its ends, don't
// count.
std::vector<std::string> names_matching_list(std::string_view pattern, std::vector<std::string> names);

// "1:2,2:3": commas between partitions, colons between the replicas of one.
std::vector<broker_ids> parse_replica_assignment(std::string_view text);

}  // namespace jackdaw::cli
