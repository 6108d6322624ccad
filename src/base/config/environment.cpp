// The variables of Kafka's container images as settings.
#include <algorithm>

#include "image.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "text.hpp"

namespace jackdaw {
namespace {

// Variables for the start scripts and the JVM of the images, not for the server.
constexpr std::string_view script_variables[] = {
    "KAFKA_BROKER_PASSWORD",
    "KAFKA_BROKER_USER",
    "KAFKA_CERTIFICATE_PASSWORD",
    "KAFKA_CLIENT_LISTENER",
    "KAFKA_CLIENT_LISTENER_NAME",
    "KAFKA_CLIENT_PASSWORDS",
    "KAFKA_CLIENT_SASL_MECHANISM",
    "KAFKA_CLIENT_USERS",
    "KAFKA_CONF_FILE",
    "KAFKA_CONTROLLER_PASSWORD",
    "KAFKA_CONTROLLER_USER",
    "KAFKA_CREATE_TOPICS",
    "KAFKA_CREATE_TOPICS_SEPARATOR",
    "KAFKA_ENABLE_KRAFT",
    "KAFKA_GC_LOG_OPTS",
    "KAFKA_HEAP_OPTS",
    "KAFKA_HOME",
    "KAFKA_INITIAL_CONTROLLERS",
    "KAFKA_INTER_BROKER_PASSWORD",
    "KAFKA_INTER_BROKER_USER",
    "KAFKA_JMX_HOSTNAME",
    "KAFKA_JMX_OPTS",
    "KAFKA_JMX_PORT",
    "KAFKA_JVM_PERFORMANCE_OPTS",
    "KAFKA_KRAFT_BOOTSTRAP_SCRAM_USERS",
    "KAFKA_LOG4J_LOGGERS",
    "KAFKA_LOG4J_OPTS",
    "KAFKA_LOG4J_ROOT_LOGLEVEL",
    "KAFKA_MOUNTED_CONF_DIR",
    "KAFKA_OPTS",
    "KAFKA_REST_BOOTSTRAP_SERVERS",
    "KAFKA_SSL_KEYSTORE_CREDENTIALS",
    "KAFKA_SSL_KEYSTORE_FILENAME",
    "KAFKA_SSL_KEY_CREDENTIALS",
    "KAFKA_SSL_TRUSTSTORE_CREDENTIALS",
    "KAFKA_SSL_TRUSTSTORE_FILENAME",
    "KAFKA_TLS_TRUSTSTORE_FILE",
    "KAFKA_TLS_TYPE",
    "KAFKA_TOOLS_LOG4J_LOGLEVEL",
    "KAFKA_VERSION",
};
static_assert(std::is_sorted(std::begin(script_variables), std::end(script_variables)));

void replace_all(std::string& s, std::string_view from, std::string_view to) {
  for (std::size_t at = 0; (at = s.find(from, at)) != std::string::npos; at += to.size())
    s.replace(at, from.size(), to);
}

// KAFKA_A_B is a.b, A__B is a_b, A___B is a-b.
std::string key_of(std::string_view variable) {
  std::string key = to_lower(variable.substr(std::string_view("KAFKA_").size()));
  replace_all(key, "_", ".");
  replace_all(key, "...", "-");
  replace_all(key, "..", "_");
  return key;
}

// Bitnami's KAFKA_CFG_A_B: every '_' is a dot, and two protocol names get their '_' back afterwards.
std::string bitnami_key_of(std::string_view variable) {
  std::string key = to_lower(variable.substr(std::string_view("KAFKA_CFG_").size()));
  replace_all(key, "_", ".");
  replace_all(key, "sasl.ssl", "sasl_ssl");
  replace_all(key, "sasl.plaintext", "sasl_plaintext");
  return key;
}

// Kubernetes gives a pod variables for each service of its namespace, and Docker for each linked container. For a
// service `kafka` or `kafka-ui` they begin like settings.
bool is_of_service(std::string_view variable, std::string_view value,
                   const std::vector<std::pair<std::string, std::string>>& environment) {
  const auto port = variable.rfind("_PORT_");
  const bool has_port_number = port != std::string_view::npos && variable.find_first_of("0123456789", port) == port + 6;
  const bool is_address = value.starts_with("tcp://") || value.starts_with("udp://") || value.starts_with("sctp://");
  if (variable.ends_with("_SERVICE_HOST") || (variable.ends_with("_PORT") && is_address)) return true;
  if (has_port_number) {
    for (const std::string_view end : {"_TCP", "_UDP", "_SCTP", "_PROTO", "_PORT", "_ADDR"}) {
      if (variable.ends_with(end)) return true;
    }
  }
  const auto service_end = variable.find("_SERVICE_PORT");
  if (service_end == std::string_view::npos) return false;
  const auto host = std::string(variable.substr(0, service_end)) + "_SERVICE_HOST";
  return std::ranges::any_of(environment, [&host](const auto& other) { return other.first == host; });
}

std::optional<std::string> setting_name(std::string_view variable) {
  for (const std::string_view id : {"CLUSTER_ID", "KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID"}) {
    if (variable == id) return "jackdaw.cluster.id";
  }
  if (!variable.starts_with("KAFKA_") || variable.size() == std::string_view("KAFKA_").size()) return std::nullopt;
  if (config_loader::is_script_variable(variable)) return std::nullopt;
  return variable.starts_with("KAFKA_CFG_") ? bitnami_key_of(variable) : key_of(variable);
}

}  // namespace

bool config_loader::is_script_variable(std::string_view name) {
  if (name.starts_with("KAFKA_TLS_") && name.ends_with("_CLIENT_AUTH")) return true;  // for all listeners, or for one
  return std::binary_search(std::begin(script_variables), std::end(script_variables), name);
}

std::vector<config_setting> settings_from_environment(
    const std::vector<std::pair<std::string, std::string>>& environment) {
  std::vector<config_setting> out;
  for (const auto& [variable, value] : environment) {
    if (auto key = setting_name(variable); key && !is_of_service(variable, value, environment))
      out.push_back({std::move(*key), value, std::string("environment variable ").append(variable)});
  }
  return out;
}

}  // namespace jackdaw
