// How to get into a secured cluster, as Kafka's tools are told it: the file of --command-config.
#pragma once

#include <memory>
#include <string>

#include "failure.hpp"
#include "jackdaw/net/client_options.hpp"
#include "jackdaw/net/tls.hpp"
#include "login_settings.hpp"

namespace jackdaw::cli {

// Where the properties of a cluster lie that is remembered by name: ~/.config/jackdaw/NAME.properties.
std::string file_of_cluster(const std::string& name);

// `path` may be such a name, too.
client_settings read_client_properties(const std::string& path);
// For values that may be white space, as separators are.
client_settings read_untrimmed_properties(const std::string& path);
// By security.protocol, sasl.* and ssl.*. Failures name `path` as the origin of the settings; it may be empty.
net::client_security security_of(const client_settings& all, const std::string& path);

// The ssl.* settings, with the content of the key stores that they name.
result<net::tls_options> tls_options_of(const client_settings& all);
// The value of schema.registry.KEY, or else of KEY.
std::string registry_value(const client_settings& all, const std::string& key);
// The schema.registry.ssl.* settings, renamed to ssl.*.
client_settings registry_tls_settings(const client_settings& all);

// The file's ssl.truststore.location, if that is PEM, which clients of all languages read; else empty.
std::string pem_truststore_of(const std::string& path);

// How to reach the schema registry, by the names that Confluent's clients have for it.
struct registry_properties {
  std::string urls = {};                             // schema.registry.url, with commas; empty: it isn't said
  std::string bootstrap = {};                        // bootstrap.servers, likewise
  std::string login = {};                            // basic.auth.user.info: "user:password"
  std::string broker_login = {};                     // what the brokers are told, where a password is
  bool uses_broker_login = false;                    // basic.auth.credentials.source=SASL_INHERIT
  bool are_brokers_secure = false;                   // they are talked to by TLS
  std::shared_ptr<const net::tls_context> tls = {};  // schema.registry.ssl.*, else the brokers'; null: the system's
};
registry_properties read_registry_properties(const std::string& path);

}  // namespace jackdaw::cli
