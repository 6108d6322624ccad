// Cordoned brokers (KIP-1066), which get no new replicas. Only the dynamic per-broker value `*` is supported.
#pragma once

#include <string_view>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

inline constexpr std::string_view cordon_key = "cordoned.log.dirs";

// Whether a broker's dynamic configs cordon it.
bool has_cordon(const metadata::config_map& configs);
bool is_cordoned(const metadata::image& image, broker_id id);

}  // namespace jackdaw::controller
