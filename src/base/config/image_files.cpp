// Mounted configuration files, and the environment variables that Bitnami's image ignores when it finds one.
#include <algorithm>

#include "image.hpp"
#include "jackdaw/base/node_listeners.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

bool requires_security(std::string_view key, std::string_view value) {
  if (key == "authorizer.class.name") return !value.empty();
  return key.ends_with("ssl.client.auth") && to_lower(value) == "required";
}

bool loses_quorum(const settings& applied, const given_settings& given) {
  constexpr std::string_view voters = "controller.quorum.voters";
  constexpr std::string_view servers = "controller.quorum.bootstrap.servers";
  return applied.list(voters).empty() && applied.list(servers).empty() &&
         std::ranges::any_of(given.ignored_variables, [&](const config_setting& s) {
           return (s.key == voters || s.key == servers) && !s.value.empty();
         });
}

// Describes a protection that only the ignored variables enable. Empty if there is none.
std::string lost_protection(const settings& applied, const broker_config& config, const given_settings& given) {
  auto values = applied.plain();
  const auto listeners = all_listeners(config);
  const auto is_lost = [&](const std::string& key, std::string_view value) {
    const bool is_tls = key.ends_with("ssl.client.auth");
    if (is_tls && std::ranges::none_of(listeners, has_tls, &listener_config::security)) return false;
    return requires_security(key, value) &&
           !requires_security(key, values[is_tls && !applied.has(key) ? "ssl.client.auth" : key]);
  };
  settings merged = applied;
  for (const auto& variable : given.ignored_variables) {
    if (is_lost(variable.key, variable.value)) return variable.key;
    merged.add(variable, false);
  }
  broker_config with_variables = config;
  with_variables.listeners = with_variables.controller_listeners = with_variables.advertised_listeners = {};
  read_listeners(merged, with_variables);
  for (const auto& l : listeners) {
    auto client_auth = variable_value(given.environment, "KAFKA_TLS_" + l.name + "_CLIENT_AUTH");
    if (client_auth.empty()) client_auth = variable_value(given.environment, "KAFKA_TLS_CLIENT_AUTH");
    if (l.security == security_protocol::ssl && is_lost(listener_prefix(l.name) + "ssl.client.auth", client_auth))
      return "ssl.client.auth on listener " + l.name;
    for (const auto& other : all_listeners(with_variables)) {
      if (other.name != l.name && other.port != l.port) continue;
      if (has_sasl(other.security) && !has_sasl(l.security)) return "SASL on listener " + l.name;
      if (has_tls(other.security) && !has_tls(l.security)) return "TLS on listener " + l.name;
    }
  }
  return {};
}

}  // namespace

std::vector<std::string> bitnami_config_directories(const variable_list& environment) {
  std::vector<std::string> directories{"/opt/bitnami/kafka/config", "/bitnami/kafka/config"};
  auto mounted = variable_value(environment, "KAFKA_MOUNTED_CONF_DIR");
  if (mounted.size() > 1 && mounted.ends_with('/')) mounted.pop_back();
  if (!mounted.empty()) directories.insert(directories.begin() + 1, mounted);
  return directories;
}

std::vector<std::string> bitnami_config_files(const variable_list& environment) {
  auto files = bitnami_config_directories(environment);
  for (auto& file : files) file += "/server.properties";
  if (const auto file = variable_value(environment, "KAFKA_CONF_FILE"); !file.empty())
    files.insert(files.begin(), file);
  return files;
}

result<void> check_named_file(const variable_list& environment, read_file_function read_file) {
  const auto path = variable_value(environment, "KAFKA_CONF_FILE");
  // Bitnami's image generates its own files, so deployments name them without mounting them.
  if (read_file == nullptr || path.empty() || std::ranges::count(bitnami_config_files({}), path) > 0) return {};
  if (!is_missing(path, read_file)) return {};
  return fail(errc::not_found, "Configuration file not found: " + path + ". Check KAFKA_CONF_FILE and the mounts");
}

void warn_of_unread_files(given_settings& given, read_file_function read_file) {
  if (read_file == nullptr) return;
  const auto mounted = variable_value(given.environment, "KAFKA_MOUNTED_CONF_DIR");
  if (const auto path = mounted + "/server.properties"; !mounted.empty() && is_missing(path, read_file))
    given.warnings.push_back("Configuration file not found: " + path + ". Check KAFKA_MOUNTED_CONF_DIR and the mounts");
  auto files = bitnami_config_files(given.environment);
  files.insert(files.end(), {apache_config_file, "/opt/kafka/config/server.properties", "/etc/kafka/server.properties",
                             "/etc/kafka/kafka.properties"});
  for (const auto& file : files) {
    const auto text = read_file(file);
    if (!text || std::ranges::count(given.file_texts, *text) > 0) continue;
    if (const auto lines = parse_properties(*text, file); lines && lines->empty()) continue;
    given.warnings.push_back("Configuration file ignored: " + file +
                             (given.file_name.empty() ? "" : " (using " + given.file_name + ")") +
                             ". To use it, pass its path as the container's command");
  }
}

void check_ignored_variables(settings& to, const broker_config& config, const given_settings& given) {
  config_list names;
  for (const auto& variable : given.ignored_variables)
    names.push_back(variable.origin.substr(variable.origin.rfind(' ') + 1));
  const bool creates_users = creates_scram_users(given.environment, true);
  for (const auto& [name, value] : given.environment) {
    const bool is_tls =
        name.starts_with("KAFKA_TLS_") || name.starts_with("KAFKA_SSL_") || name == "KAFKA_CERTIFICATE_PASSWORD";
    const bool is_password = name.find("_PASSWORD") != std::string::npos;
    if (given.file_replaces_variables && is_script_variable(name) && (is_tls || (is_password && !creates_users)))
      names.push_back(name);
  }
  if (names.empty()) return;
  std::ranges::sort(names);
  const std::string cause = given.file_name + " is mounted and, as in Bitnami's image, replaces these variables: " +
                            config_text::join(names, ", ") + ". Move the settings to the file, or remove the variables";
  if (loses_quorum(to, given))
    return to.problem("Quorum setting would be ignored: the node would form a separate cluster, because " + cause);
  // A warning alone would start a node without the protection that its operator has configured.
  const auto lost = lost_protection(to, config, given);
  if (lost.empty()) return to.warn("Environment variables ignored: " + cause);
  to.problem("Security setting would be ignored: only the environment enables " + lost + ", but " + cause);
}

}  // namespace jackdaw::config_loader
