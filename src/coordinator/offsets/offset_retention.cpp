#include "offset_retention.hpp"

#include <algorithm>
#include <string>

#include "jackdaw/base/config_lookup.hpp"

namespace jackdaw::coordinator {
namespace {

constexpr std::int64_t derived_retention_max_ms = std::int64_t{365} * 24 * 3600 * 1000;

std::int64_t bounded_topic_retention_ms(const config_layers& layers) {
  const auto policy = setting<config_list>(config_scope::topic, "cleanup.policy", layers);
  const auto retention_ms = setting<std::int64_t>(config_scope::topic, "retention.ms", layers);
  const bool is_unlimited = retention_ms < 0 || std::ranges::count(policy, "delete") == 0;
  return is_unlimited ? derived_retention_max_ms : std::min(retention_ms, derived_retention_max_ms);
}

}  // namespace

std::int64_t offset_retention_ms(const surroundings& around, std::string_view topic) {
  using metadata::config_resource;
  const auto& image = *around.image;
  config_layers layers;
  layers.resource = &image.configs(config_resource::topic, topic);
  layers.dynamic_default = &image.configs(config_resource::broker, metadata::default_broker_resource);
  auto longest = around.settings.offsets_retention_ms;
  for (const auto& [id, broker] : image.brokers()) {
    const auto& file = broker->coordinator_settings;
    if (!file || file->contains("offsets.retention.minutes")) continue;
    layers.dynamic_broker = &image.configs(config_resource::broker, std::to_string(id.value()));
    layers.static_broker = &*file;
    longest = std::max(longest, bounded_topic_retention_ms(layers));
  }
  return longest;
}

}  // namespace jackdaw::coordinator
