// Jackdaw's own feature level, which versions the metadata records and the objects in the store.
#pragma once

#include <cstdint>
#include <string_view>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::metadata {

inline constexpr std::string_view format_feature = "jackdaw.metadata.version";
// New clusters start here, and the active controller raises older ones (controller/metadata_upgrade.hpp).
inline constexpr std::int16_t format_level = 4;

// Such an image is from an old snapshot or log, or its active controller still runs 0.5.0. Its cluster has no
// checkpoints or claims, and backs up no existing topic. Partial copies of the metadata log can begin before the
// upgrade is committed, so an export checks each copy itself.
inline bool is_below_level_4(const image& cluster) { return cluster.feature_level(format_feature) < 4; }

}  // namespace jackdaw::metadata
