// Kafka's internal topics are created when a client first requests them.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "context/task.hpp"
#include "entry/request.hpp"

namespace jackdaw::broker {

// Waits until the internal topics among `names`, or all, exist. A missing topic is created if it would have records, or
// `always`; if that fails or takes long, the wait ends without it. A delegated request creates none.
task<> ensure_internal_topics(const request& r, const std::optional<std::vector<std::string_view>>& names, bool always);

}  // namespace jackdaw::broker
