// A group's rebalances told in words.
#pragma once

#include <cstdint>
#include <string>

#include "jackdaw/protocol/messages/group_history.hpp"

namespace jackdaw::admin {

// "870 ms", "3.1 s", "2 min 5 s".
std::string format_duration(std::int64_t ms);
// How members get what they are assigned: all together, generation by generation, or each on its own (KIP-848).
enum class rebalance_style { together, each_alone };
// Several lines: when and to what, why, how long it took, who was slow or dropped, what moved.
std::string tell(const protocol::group_history::rebalance& r, rebalance_style style = rebalance_style::together);
// "joined", "changed its subscription".
std::string rebalance_cause_text(std::string_view kind);

}  // namespace jackdaw::admin
