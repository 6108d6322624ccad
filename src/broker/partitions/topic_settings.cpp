#include "topic_settings.hpp"

#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::broker {

config_layers layers_for_broker(const metadata::image& image, const broker_config& config) {
  using metadata::config_resource;
  config_layers layers;
  layers.dynamic_broker = &image.configs(config_resource::broker, std::to_string(config.node_id.value()));
  layers.dynamic_default = &image.configs(config_resource::broker, metadata::default_broker_resource);
  layers.static_broker = &config.settings;
  return layers;
}

config_layers layers_for_topic(const metadata::image& image, const broker_config& config, std::string_view topic) {
  auto layers = layers_for_broker(image, config);
  layers.resource = &image.configs(metadata::config_resource::topic, topic);
  return layers;
}

bool has_protected_records(const metadata::image& image, const broker_config& config, std::string_view topic) {
  return find_protection_violation(topic, topic_operation::delete_records, layers_for_topic(image, config, topic))
      .has_value();
}

}  // namespace jackdaw::broker
