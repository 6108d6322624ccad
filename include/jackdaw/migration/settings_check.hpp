// Finds the settings that would be lost or change their meaning in a migration. Pure. No finding contains a secret.
#pragma once

#include <functional>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/migration/findings.hpp"
#include "jackdaw/security/jaas.hpp"
#include "jackdaw/security/kerberos.hpp"

namespace jackdaw::metadata {
class image;
}

namespace jackdaw::migration {

// Adds a blocker for each error that would fail jackdawd's startup. A custom authorizer still yields a configuration,
// so that the other checks can run.
std::optional<broker_config> load_kafka_settings(config_input input, findings& found);

// A Kafka node's static settings.
findings check_static_settings(const broker_config& config);

// Whether jackdawd can set up SASL and principal mapping with this JAAS file.
findings check_authentication(const broker_config& config, const security::jaas_entries& jaas);

// Whether this node can obtain Kerberos tickets for the nodes in its configuration.
using ticket_request_function = std::function<result<void>(const security::kerberos_login&, const std::string& host)>;
findings check_node_tickets(const broker_config& config, const security::jaas_entries& jaas,
                            const ticket_request_function& request_ticket);

// The listener enables GSSAPI, but jackdawd would disable it.
finding unusable_gssapi(const broker_config& config, std::string_view listener, std::string_view reason);

// The settings of this node, and of all topics and groups, in Kafka's metadata.
findings check_dynamic_settings(const broker_config& config, const metadata::image& kafka);

// A Jackdaw node's static settings, as Kafka would read them.
findings check_export_settings(const broker_config& config);
// Whether they lack the authorizer or the listener security that the cluster had.
findings check_export_security(const broker_config& config, const metadata::image& image);

}  // namespace jackdaw::migration
