#include "eligible_configs.hpp"

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "partition_steps.hpp"
#include "partition_visits.hpp"

namespace jackdaw::controller {

void forget_eligible(const metadata::topic& topic, std::int32_t min_isr, std::vector<metadata::record>& out) {
  for (partition_id p{0}; topic.has(p); p = after(p)) {
    const auto& state = topic.partition(p);
    if (state.elr.empty() || state.isr.size() < required_isr(state, min_isr)) continue;
    auto next = state;
    next.elr = next.last_known_elr = {};
    ++next.partition_epoch;
    check_step(state, next);
    out.push_back(metadata::partition_changed{topic.id(), p, std::move(next)});
  }
}

void forget_eligible(const metadata::image& image, const config_layers& layers, std::vector<metadata::record>& out) {
  for (const auto& [id, topic] : image.topics()) {
    if (topic->allocated_count() == 0) continue;
    auto of_topic = layers;
    of_topic.resource = &image.configs(metadata::config_resource::topic, topic->name());
    forget_eligible(*topic, setting<std::int32_t>(config_scope::topic, min_isr_key, of_topic), out);
  }
}

void forget_default_eligible(const metadata::image& image, std::vector<metadata::record>& out) {
  using metadata::config_resource;
  config_layers layers{.dynamic_default = &image.configs(config_resource::broker, metadata::default_broker_resource)};
  // Without a cluster-wide value, ELR is disabled.
  if (!layers.dynamic_default->contains(min_isr_key)) return;
  for (const auto& [id, topic] : image.topics()) {
    layers.resource = &image.configs(config_resource::topic, topic->name());
    if (topic->allocated_count() > 0 && min_isr_setting(image, layers) == unset_min_isr)
      forget_eligible(*topic, 1, out);
  }
}

}  // namespace jackdaw::controller
