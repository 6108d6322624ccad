#include "configured_users.hpp"

#include "jackdaw/controller/credentials.hpp"

namespace jackdaw::app {

void add_configured_users(const secure_listeners& secured, broker_config& config) {
  for (const auto& policy : secured.policies) {
    for (const auto& entry : policy.users) config.settings.emplace(controller::plain_user_key(entry.first), "");
  }
  for (const auto* peer : {&secured.to_brokers, &secured.to_controllers}) {
    const auto mechanism = security::scram_mechanism_named(peer->mechanism);
    if (mechanism && !peer->user.empty())
      config.settings.emplace(controller::node_user_key({peer->user, *mechanism}), "");
  }
}

}  // namespace jackdaw::app
