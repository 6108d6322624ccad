// The part of a plan that the coordinator replays: groups, offsets and transactional IDs.
#pragma once

#include "jackdaw/restore/plan.hpp"

namespace jackdaw::restore {

// Takes producer IDs starting at `next`, and returns the first unused one.
producer_id plan_groups(const snapshot& source, const survey& bucket, producer_id next, timestamp_ms now, plan& out);

}  // namespace jackdaw::restore
