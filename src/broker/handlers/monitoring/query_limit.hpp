// Bounds the memory of pipelined monitoring queries. A connection stops reading when it has too many bytes of unsent
// responses, but it starts up to 1,024 requests before the first asynchronous response counts towards that limit.
#pragma once

#include "entry/request.hpp"

namespace jackdaw::broker {

inline constexpr long query_requests_in_flight_max = 16;

// Each connection has its own caller, and each of its requests in flight holds a reference to it. The console limits
// its own requests.
inline bool has_too_many_requests_in_flight(const request& r) {
  return r.came_directly() && r.shared_from().use_count() - 1 > query_requests_in_flight_max;
}

}  // namespace jackdaw::broker
