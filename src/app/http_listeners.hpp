// Listeners for HTTP, made from the settings and the key files that these name.
#pragma once

#include <memory>
#include <vector>

#include "http_access.hpp"
#include "jackdaw/audit/sink.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/http/server.hpp"
#include "listener_keys.hpp"

namespace jackdaw::app {

// For `listeners`, which are those of broker_config for HTTP, in their order; the caller that starts a server with them
// sets their handlers. `shown` has the keys of the Kafka listeners, and gets those of listeners with TLS. Errors name
// the listener and the setting.
result<std::vector<http::listener_options>> open_http_listeners(const broker_config& config,
                                                                const std::vector<listener_config>& listeners,
                                                                const http_access& access,
                                                                std::vector<keys_in_use>& shown);

// Lets the listeners accept this machine's host name, their own hosts and the advertised ones in the Host header.
std::vector<http::listener_options> with_node_names(std::vector<http::listener_options> listeners,
                                                    const std::vector<listener_config>& advertised,
                                                    const endpoint_config& quorum_endpoint);

// Records the clients that the listeners deny before routing. `out` is null if the audit log is disabled.
void audit_denials(std::vector<http::listener_options>& listeners, const std::shared_ptr<audit::sink>& out);

}  // namespace jackdaw::app
