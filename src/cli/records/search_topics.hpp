// The topics that `jackdaw record search` reads.
#pragma once

#include <string>
#include <vector>

#include "kit/context.hpp"

namespace jackdaw::cli {

// Keeps the first occurrence of each name.
std::vector<std::string> distinct_topics(const std::vector<std::string>& names);
// Sorted, and without internal topics. Throws if a pattern is invalid or matches no topic.
std::vector<std::string> topics_matching(net::client& client, const std::vector<std::string>& patterns);

}  // namespace jackdaw::cli
