// How long an unreachable broker that may have unreplicated records stays unfenced. Pure.
#pragma once

#include <algorithm>
#include <chrono>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

// The session timeout plus time to reconnect. Otherwise, a network partition that ends just before the session timeout
// would still cost the broker its leaderships and its unreplicated records.
inline duration unreachable_timeout(const broker_config& config) {
  const auto session = duration_of_ms(config.broker_session_timeout_ms);
  return session + std::min<duration>(session / 4, std::chrono::seconds(2));
}

}  // namespace jackdaw::broker
