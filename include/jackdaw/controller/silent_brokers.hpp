// Unreachable brokers. Such a broker stays unfenced for broker.session.timeout.ms, because it may return soon.
// Meanwhile it is treated as shutting down: it leaves the ISRs in which it is a follower, gets no new partitions and
// coordinates no groups. It loses only the leaderships that its fast failover policy allows.
#pragma once

#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// No node reaches the broker. Nothing if it is fenced, or stops anyway. Its partitions follow by the walk (walks.hpp).
std::vector<metadata::record> leave_out_broker(const metadata::image& image, broker_id id);

// The broker is there, and doesn't want to stop. Nothing if it isn't left out.
decision<verdict> take_back_broker(const metadata::image& image, broker_id id, broker_epoch epoch);

// As fence_broker, and records that the session expired, unless the broker is in a controlled shutdown.
decision<verdict> expire_session(const metadata::image& image, broker_id id, broker_epoch epoch);

}  // namespace jackdaw::controller
