#include "migration_preflight.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/base/java_options.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/migration/settings_check.hpp"
#include "jackdaw/net/kerberos.hpp"
#include "jackdaw/net/kerberos_client.hpp"
#include "jackdaw/net/tls_settings.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "jackdaw/security/unenforced_restrictions.hpp"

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
  return loaded ? net::check_client_truststore(*options, l) : loaded.error();
}

// Java reads a properties file as Latin-1, and Jackdaw as UTF-8 where that is valid.
std::vector<std::string> keys_that_java_reads_differently(const config_input& input) {
  std::string as_latin_1;
  for (const char c : input.file_text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= 0x80) as_latin_1 += static_cast<char>(0xc0U | (byte >> 6U));
    as_latin_1 += static_cast<char>(byte >= 0x80 ? byte & 0xbfU : byte);
  }
  const auto ours = parse_properties(input.file_text, input.file_name);
  const auto javas = parse_properties(as_latin_1, input.file_name);
  std::vector<std::string> keys;
  for (std::size_t i = 0; ours && javas && i < std::min(ours->size(), javas->size()); ++i) {
    if ((*ours)[i].key == (*javas)[i].key && (*ours)[i].value != (*javas)[i].value) keys.push_back((*ours)[i].key);
  }
  return keys;
}

// check_static_settings() reports the restrictions that are settings.
void check_unenforced_restrictions(const broker_config& config, const security::jaas_entries& jaas,
                                   migration::findings& found) {
  for (const auto& one : security::unenforced_outside_settings(config, jaas, environment_variables(environ))) {
    const char* const code = one.name.ends_with("checkRevocation") ? "certificate_revocation" : "security_plugin";
    if (security::is_loss_accepted(config, one.name)) {
      found.push_back({migration::severity::warning, code, one.problem, {}});
    } else {
      found.push_back({migration::severity::blocker, code, one.problem,
                       fmt::format("{}. To accept the change instead, add {} to jackdaw.import.kafka.ignore.settings",
                                   one.fix, one.name)});
    }
  }
}

result<void> request_node_ticket(const security::kerberos_login& login, const std::string& host) {
  const auto initiated = net::make_gss_initiator({.login = login})->initiate(host);
  return initiated ? result<void>() : initiated.error();
}

void check_keytabs(const broker_config& config, const security::jaas_entries& jaas, migration::findings& found) {
  for (auto& f : migration::check_node_tickets(config, jaas, request_node_ticket)) found.push_back(std::move(f));
  const auto policies = security::login_policies(config, jaas, "unused");
  if (!policies) return;  // check_authentication() reports it
  for (const auto& policy : *policies) {
    if (!policy.gssapi) continue;
    if (const auto acceptor = net::make_gss_acceptor(policy.gssapi->login); !acceptor)
      found.push_back(migration::unusable_gssapi(config, policy.listener, acceptor.error().detail));
  }
}

}  // namespace

migration::findings check_security_files(const broker_config& config) {
  const char* const variable = std::getenv("KAFKA_OPTS");
  const std::string_view java_options = variable == nullptr ? "" : variable;
  const auto jaas = read_jaas_entries(jaas_file_in(java_options));
  auto found = migration::check_authentication(config, jaas ? *jaas : security::jaas_entries{});
  check_keytabs(config, jaas ? *jaas : security::jaas_entries{}, found);
  if (!jaas) {
    found.push_back({migration::severity::blocker, "jaas_file",
                     "Cannot read the JAAS file in KAFKA_OPTS: " + jaas.error().detail,
                     "Correct the file, or remove it from KAFKA_OPTS"});
  }
  check_unenforced_restrictions(config, jaas ? *jaas : security::jaas_entries{}, found);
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
  if (const auto differing = keys_that_java_reads_differently(input); !differing.empty()) {
    found.push_back(
        {migration::severity::warning, "non_ascii_value",
         fmt::format("Kafka reads the non-ASCII characters in {} as Latin-1, and Jackdaw as UTF-8. Clients that use "
                     "such a password or principal can be rejected",
                     fmt::join(differing, ", ")),
         "Keep Kafka's value by writing each non-ASCII byte as a Unicode escape: \\u00c3\\u00bc for the bytes C3 BC"});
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
