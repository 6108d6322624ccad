// Which of this node's listeners are for other nodes, and by which listener's settings this node connects to brokers
// and controllers.
#pragma once

#include <optional>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/listener_use.hpp"

namespace jackdaw {

listener_use use_of(const broker_config& config, std::string_view listener);
// Whether messages and requests of other nodes are taken there: at the listeners for them, and at a broker's only one.
bool takes_nodes(const broker_config& config, std::string_view listener);

// The first of controller.listener.names, by which this node reaches controllers: its name and its protocol. Nothing:
// the settings don't name it, or not its protocol.
std::optional<listener_config> listener_of_controllers(const broker_config& config);

// On a controller that is no broker, the listener by whose settings it gets in at brokers: inter.broker.listener.name,
// or one without a name, for which the settings of all listeners count.
listener_config listener_of_brokers(const broker_config& config);

}  // namespace jackdaw
