// Enabling and disabling tiered storage for the user's topic.
#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"
#include "sole_user.hpp"
#include "store_audit.hpp"

namespace jackdaw::sim {

void sole_user::set_tiering(bool is_enabled) {
  protocol::incremental_alter_configs_request request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<std::int8_t>(metadata::config_resource::topic);
  resource.resource_name = name_;
  auto& config = resource.configs.emplace_back();
  config.name = "remote.storage.enable";
  config.value = is_enabled ? "true" : "false";
  ask<protocol::incremental_alter_configs_response>(anybody(), 1, request, [](const auto*) {});
}

void sole_user::note_dropped_records() {
  if (auto* audit = world_.audit()) now().begin = std::max(now().begin, audit->dropped_below(log()));
}

}  // namespace jackdaw::sim
