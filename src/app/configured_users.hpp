// The users that a node's JAAS configuration defines or authenticates as.
#pragma once

#include "secure_listeners.hpp"

namespace jackdaw::app {

// Adds the keys of controller/credentials.hpp to the settings. They contain no passwords.
void add_configured_users(const secure_listeners& secured, broker_config& config);

}  // namespace jackdaw::app
