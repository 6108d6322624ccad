// Sums a broker's measurements by topic and by group.
#pragma once

#include "log_measurement.hpp"

namespace jackdaw::broker {

// For a worker.
statistics_response sum_usage(const statistics_view& view, const node_measurement& measured, timestamp_ms now);

}  // namespace jackdaw::broker
