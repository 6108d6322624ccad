// Derives from the Kafka listeners whether the console requires authentication, and which credentials it accepts.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"

namespace jackdaw::app {

struct console_access {
  bool requires_authentication = false;
  std::vector<std::string> sasl_listeners;  // whose passwords and tokens are accepted
  bool accepts_certificates = false;        // as the only credential
};

console_access console_access_of(const broker_config& config);

}  // namespace jackdaw::app
