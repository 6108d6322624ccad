// How listeners authenticate clients, and which certificates they show: made from the settings and the files that these
// name.
#pragma once

#include <string>
#include <vector>

#include "http_rules.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/http/server.hpp"
#include "jackdaw/net/options.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "listener_keys.hpp"

namespace jackdaw::app {

struct secure_listeners {
  std::vector<security::login_policy> policies;
  // In the order of `listeners` and then `controller_listeners`: name, address, TLS.
  std::vector<net::listener_options> options;
  // How this node gets in at other nodes' listeners for brokers and for controllers: by its own settings for listeners
  // of those names, whether or not it listens there itself.
  net::peer_security to_brokers;
  net::peer_security to_controllers;
  // Without handlers: health checks and metrics, the schema registry and the console.
  std::vector<http::listener_options> http;
  std::vector<http::listener_options> registry;
  std::vector<http::listener_options> console;
  http_rules metrics_rules;
  http_rules registry_rules;
  http_rules console_rules;
  std::vector<keys_in_use> keys;  // the keys of all these listeners
};

// `java_options` is KAFKA_OPTS, where users name their JAAS file. Errors name the listener and the setting.
result<secure_listeners> open_secure_listeners(const broker_config& config, std::string_view java_options);

}  // namespace jackdaw::app
