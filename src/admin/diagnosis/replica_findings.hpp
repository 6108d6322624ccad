// The finding about topics with fewer replicas than a new topic would get. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "jackdaw/admin/node_health.hpp"

namespace jackdaw::admin {

// `replicas` has the lowest number of replicas among each topic's partitions.
std::optional<node_problem> low_replication_factor(const std::map<std::string, std::size_t>& replicas,
                                                   std::size_t default_factor);

}  // namespace jackdaw::admin
