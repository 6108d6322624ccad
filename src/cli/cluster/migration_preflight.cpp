#include "migration_preflight.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>

#include "jackdaw/base/java_options.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/migration/settings_check.hpp"
#include "jackdaw/net/tls_settings.hpp"

namespace jackdaw::cli {
namespace {

result<security::jaas_entries> read_jaas_entries(const std::string& path) {
  if (path.empty()) return security::jaas_entries{};
  const auto text = disk::text_file(path);
  return text ? security::parse_jaas_file(*text) : text.error();
}

result<void> load_listener_stores(const broker_config& config, const listener_config& l) {
  const auto options = net::read_tls_options(net::listener_ssl_settings(config, l));
  if (!options) return options.error();
  const auto loaded = net::tls_context::for_server(*options);
  return loaded ? result<void>() : loaded.error();
}

}  // namespace

migration::findings check_security_files(const broker_config& config) {
  const char* const variable = std::getenv("KAFKA_OPTS");
  const std::string_view java_options = variable == nullptr ? "" : variable;
  const auto jaas = read_jaas_entries(jaas_file_in(java_options));
  auto found = migration::check_authentication(config, jaas ? *jaas : security::jaas_entries{});
  if (!jaas) {
    found.push_back({migration::severity::blocker, "jaas_file",
                     "Cannot read the JAAS file in KAFKA_OPTS: " + jaas.error().detail,
                     "Correct the file, or remove it from KAFKA_OPTS"});
  }
  if (java_options.find("checkRevocation=true") != std::string_view::npos) {
    found.push_back({migration::severity::blocker, "certificate_revocation",
                     "KAFKA_OPTS enables certificate revocation checks, which Jackdaw does not perform",
                     "Deny the principals of revoked certificates with ACLs, and remove the option"});
  }
  for (const auto& l : all_listeners(config)) {
    if (const auto loaded = has_tls(l.security) ? load_listener_stores(config, l) : result<void>(); !loaded) {
      found.push_back({migration::severity::blocker, "tls_settings",
                       fmt::format("jackdawd would not start: listener {}: {}", l.name, loaded.error().detail),
                       "Provide a readable PEM, PKCS12 or JKS store. Relative paths depend on the working directory"});
    }
  }
  return found;
}

migration::findings check_config_sources(const config_input& input) {
  migration::findings found;
  if (!input.file_text.empty() && static_cast<unsigned char>(input.file_text.front()) >= 0xef) {
    found.push_back({migration::severity::warning, "file_encoding",
                     input.file_name + " starts with a byte order mark, so Kafka misreads at least its first line",
                     "Save it as ASCII, and check that its settings are the intended ones"});
  }
  std::vector<std::string> keys;
  for (const auto& s : settings_from_environment(input.environment)) {
    const bool is_known = find_key(config_scope::broker, s.key) != nullptr || s.key.starts_with("listener.name.");
    if (is_known && !s.key.starts_with("jackdaw.")) keys.push_back(s.key);
  }
  if (!keys.empty() && !is_in_container(input.environment)) {
    found.push_back(
        {migration::severity::warning, "environment_settings",
         fmt::format("Environment variables set {}. Jackdaw applies them, but Kafka does so only in a container",
                     fmt::join(keys, ", ")),
         "Put the intended values in the configuration file, and unset the variables"});
  }
  return found;
}

}  // namespace jackdaw::cli
