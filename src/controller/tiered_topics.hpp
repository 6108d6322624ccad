// When a topic can be tiered, and the records that enable and disable it.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "jackdaw/base/config.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// For a new or existing topic, whose proposed `configs` have passed check_topic_config().
verdict check_tiering(const metadata::image& image, std::string_view topic, const config_map& configs,
                      const config_layers& layers);
// Rejects configs of one broker, or of all, that would make the configuration of a tiered topic invalid.
verdict check_tiered_defaults(const metadata::image& image, std::string_view broker, const config_map& configs,
                              const config_layers& layers);
verdict check_store_of(const metadata::image& image, const metadata::broker_registered& broker);

// Adds nothing unless `configs` change remote.storage.enable.
void add_tiering_records(const metadata::image& image, const uuid& topic, const config_map& configs,
                         std::vector<metadata::record>& records);
// Follows the record that deletes the topic or ends its generation. Adds nothing unless the topic is tiered in `image`.
void add_remote_deletion(const metadata::image& image, const uuid& topic, std::vector<metadata::record>& records);

}  // namespace jackdaw::controller
