// How long the committed offsets of an idle group are retained.
#pragma once

#include <cstdint>
#include <string_view>

#include "jackdaw/coordinator/runtime/effects.hpp"

namespace jackdaw::coordinator {

// offsets.retention.minutes if all brokers set it. Otherwise the topic's retention, from that setting's value up to a
// year, so that a stopped consumer does not skip records that still exist. O(brokers).
std::int64_t offset_retention_ms(const surroundings& around, std::string_view topic);

}  // namespace jackdaw::coordinator
