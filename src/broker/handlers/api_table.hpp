// The APIs that the core handles. Each feature has its own table (entry/shard_feature.hpp).
#pragma once

#include <span>

#include "entry/api_entry.hpp"

namespace jackdaw::broker {

// A row is listed only if each of its versions does all that the version promises.
std::span<const api_entry> core_apis() noexcept;

}  // namespace jackdaw::broker
