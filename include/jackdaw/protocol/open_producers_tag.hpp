// Jackdaw's tagged field in ListTransactions, which distinguishes a hidden transaction from a hanging one. It is empty
// in the request. In the response, it has the producer IDs (int64) of the matching transactions that include a topic
// which the caller may read, even if the caller may not describe their transactional IDs.
#pragma once

#include <cstdint>

namespace jackdaw::protocol {

inline constexpr std::uint32_t open_producers_tag = 10'000;

}  // namespace jackdaw::protocol
