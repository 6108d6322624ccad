#include "eligible_configs.hpp"

#include <optional>

#include "jackdaw/base/config_lookup.hpp"
#include "partition_steps.hpp"
#include "partition_visits.hpp"

namespace jackdaw::controller {

void forget_eligible(const metadata::topic& topic, const config_layers& layers, std::vector<metadata::record>& out) {
  std::optional<std::int32_t> min;
  for (partition_id p{0}; topic.has(p); p = after(p)) {
    const auto& state = topic.partition(p);
    if (state.elr.empty()) continue;
    if (!min) min = setting<std::int32_t>(config_scope::topic, "min.insync.replicas", layers);
    if (state.isr.size() < state.effective_min_isr(*min)) continue;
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
    forget_eligible(*topic, of_topic, out);
  }
}

}  // namespace jackdaw::controller
