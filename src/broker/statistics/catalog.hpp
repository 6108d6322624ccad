// The statistics that follow from the replicated state alone.
#pragma once

#include "statistics_view.hpp"

namespace jackdaw::broker {

// For a worker, after statistics_view::select().
void add_catalog(const statistics_view& view, statistics_response& out);

}  // namespace jackdaw::broker
