// The metadata log is stored as the only partition of a topic.
#pragma once

#include <string_view>

namespace jackdaw::storage {

inline constexpr std::string_view metadata_topic = "__cluster_metadata";
inline constexpr std::string_view metadata_log_name = "__cluster_metadata-0";

}  // namespace jackdaw::storage
