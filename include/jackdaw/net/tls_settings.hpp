// Kafka's ssl.* settings, as a server, a node and the command line have them, read into what TLS is made of.
#pragma once

#include <functional>
#include <string>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/net/tls.hpp"

namespace jackdaw::net {

// The text of a setting by its key, "ssl.keystore.location" for one; lists with commas. Empty: it isn't set.
using ssl_settings = std::function<std::string(const std::string& key)>;

// Keeps references to both arguments.
ssl_settings listener_ssl_settings(const broker_config& config, const listener_config& l);

// Reads the files that they name. Errors name the setting.
result<tls_options> read_tls_options(const ssl_settings& settings);

// Fails if a Kafka listener asks for client certificates, but has no truststore and so would reject all of them.
result<void> check_client_truststore(const tls_options& options, const listener_config& l);

}  // namespace jackdaw::net
