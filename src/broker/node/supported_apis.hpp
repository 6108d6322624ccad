// The APIs and versions of the core and all features: what ApiVersions advertises and what admission accepts.
#pragma once

#include <cstdint>
#include <vector>

#include "entry/api_entry.hpp"

namespace jackdaw::broker {

// In ascending order of keys.
const std::vector<api_entry>& answered_apis() noexcept;
// Null if the API is not supported.
const api_entry* find_answered_api(std::int16_t key) noexcept;

}  // namespace jackdaw::broker
