// The steps of the conversions between Kafka's metadata and an image.
#pragma once

#include <string>

#include "metadata/finding_groups.hpp"
#include "metadata/replay.hpp"

namespace jackdaw::migration::kraft {

// Consumes `from`.
result<metadata::image_ptr> import_image(cluster_state& from, const std::string& cluster_id, finding_groups& found);

// The dynamic configs of one resource, as the other program needs them.
metadata::config_map import_configs(const metadata::config_key& resource, metadata::config_map configs,
                                    finding_groups& found);
metadata::config_map export_configs(const metadata::config_key& resource, metadata::config_map configs,
                                    finding_groups& found);

// The replicas that Kafka may elect, the best first. Empty if none is known to have all acknowledged records.
std::vector<broker_id> leaders_for_export(const metadata::image& image, const metadata::partition_state& state);

}  // namespace jackdaw::migration::kraft
