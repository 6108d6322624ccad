// Reads and changes a cluster's feature levels.
#pragma once

#include "jackdaw/admin/nodes.hpp"

namespace jackdaw::admin {

struct known_feature {
  std::optional<std::int16_t> level;
  std::optional<std::int16_t> min;
  std::optional<std::int16_t> max;
};
std::map<std::string, known_feature> features_in(const node_versions& versions);

// Kafka's numbers.
enum class level_change : std::int8_t { upgrade = 1, safe_downgrade = 2, unsafe_downgrade = 3 };
using feature_level = std::pair<std::string, std::int16_t>;

// "feature=number"
feature_level parse_feature_level(std::string_view text);
// The refusals, by feature. A refusal of the whole request stands with each of them.
std::map<std::string, failure> change_levels(net::client& client, const std::vector<feature_level>& levels,
                                             level_change how, bool dry_run);

}  // namespace jackdaw::admin
