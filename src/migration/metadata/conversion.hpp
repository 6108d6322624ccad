// The steps of the conversions between Kafka's metadata and an image.
#pragma once

#include <string>

#include "metadata/replay.hpp"
#include "state/finding_tally.hpp"

namespace jackdaw::migration::kraft {

// A finding that many resources can share.
struct problem {
  severity level;
  const char* code;
  const char* message;
  const char* fix;

  void report(finding_tally& to, std::string_view resource) const { to.add(resource, {{level, code, message, fix}}); }
};

// Consumes `from`.
result<metadata::image_ptr> import_image(cluster_state& from, const std::string& cluster_id, finding_tally& found);

// The dynamic configs of one resource, as the other program needs them.
metadata::config_map import_configs(const metadata::config_key& resource, metadata::config_map configs,
                                    finding_tally& found);
metadata::config_map export_configs(const metadata::config_key& resource, metadata::config_map configs,
                                    finding_tally& found);

// The replicas that Kafka may elect, the best first. Empty if none is known to have all acknowledged records.
std::vector<broker_id> leaders_for_export(const metadata::image& image, const metadata::partition_state& state);

}  // namespace jackdaw::migration::kraft
