// The setting that the controller enforces for new topics, and that the production checks read.
#pragma once

#include <string_view>

namespace jackdaw {

inline constexpr std::string_view min_replication_factor_key = "jackdaw.min.replication.factor";

}  // namespace jackdaw
