#include "login_settings.hpp"

#include <boost/algorithm/string/predicate.hpp>
#include <chrono>
#include <cstdlib>

#include "jackdaw/base/java_options.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/net/kerberos_client.hpp"
#include "jackdaw/security/client_token.hpp"
#include "jackdaw/security/jaas.hpp"
#include "jackdaw/security/web_tokens.hpp"

namespace jackdaw::cli {
namespace {

constexpr const char* modules_key = "sasl.jaas.config";
constexpr const char* endpoint_key = "sasl.oauthbearer.token.endpoint.url";

// Where the settings name no modules, Kafka's clients look into the file that KAFKA_OPTS names.
result<security::jaas_modules> modules_of(const client_settings& all) {
  if (const auto text = setting_of(all, modules_key); !text.empty()) {
    auto modules = security::parse_jaas_modules(text);
    if (!modules) return fail(modules.error().code, std::string(modules_key) + ": " + modules.error().detail);
    return modules;
  }
  const char* const java_options = std::getenv("KAFKA_OPTS");
  const auto path = jaas_file_in(java_options == nullptr ? "" : java_options);
  if (path.empty())
    return fail(errc::invalid_argument,
                std::string(modules_key) + " is not set: SASL authentication requires credentials");
  const auto text = disk::text_file(path);
  if (!text)
    return fail(text.error().code, "cannot read the JAAS file specified in KAFKA_OPTS: " + text.error().detail);
  const auto entries = security::parse_jaas_file(*text);
  if (!entries) return fail(entries.error().code, path + ": " + entries.error().detail);
  const auto entry = entries->find("KafkaClient");
  if (entry == entries->end() || entry->second.empty())
    return fail(errc::invalid_argument, path + " has no KafkaClient entry with SASL credentials");
  return entry->second;
}

result<security::sasl_identity> read_token(const client_settings& all, const client_settings& options) {
  constexpr std::string_view file_url = "file://";
  const auto url = setting_of(all, endpoint_key);
  if (url.empty()) {
    const auto now =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
    auto made = security::make_unsigned_token(options, timestamp_ms{now.count()});
    if (!made) return fail(made.error().code, std::string(modules_key) + ": " + made.error().detail);
    return security::sasl_identity{std::move(made->subject), std::move(made->text)};
  }
  if (!url.starts_with(file_url))
    return fail(errc::unsupported,
                std::string(endpoint_key) + ": only file URLs are supported, such as file:///run/secrets/token");
  const auto path = url.substr(file_url.size());
  auto text = disk::text_file(path);
  if (!text) return fail(text.error().code, std::string(endpoint_key) + ": " + text.error().detail);
  text->erase(text->find_last_not_of(" \r\n") + 1);
  if (text->empty())
    return fail(errc::invalid_argument, std::string(endpoint_key) + ": " + path + " contains no token");
  return security::sasl_identity{"the token in " + path, std::move(*text)};
}

// Tokens end before a client does: each login takes the one that is there by then.
result<void> follow_token(const client_settings& all, const client_settings& options, net::client_security& to) {
  auto first = read_token(all, options);
  if (!first) return first.error();
  to.identity = *first;
  to.latest_identity = [all, options, last = std::move(*first)]() mutable {
    // While somebody writes the file it may be empty, or gone: the last token may still do.
    if (auto newer = read_token(all, options)) last = std::move(*newer);
    return last;
  };
  return {};
}

}  // namespace

std::string setting_of(const client_settings& all, std::string_view key, std::string otherwise) {
  const auto found = all.find(key);
  return found == all.end() ? otherwise : found->second;
}

result<security::kerberos_login> read_kerberos_login(const client_settings& all,
                                                     const security::jaas_modules& modules) {
  auto login = security::kerberos_login_of(modules);
  if (!login)
    return fail(errc::invalid_argument,
                "sasl.mechanism is GSSAPI (Kerberos, the default), but the JAAS entry has no Krb5LoginModule; add one, "
                "or set sasl.mechanism to PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER");
  if (login->uses_keytab ? login->principal.empty() : !login->uses_ticket_cache)
    return fail(errc::invalid_argument,
                R"(Krb5LoginModule requires useTicketCache=true, or useKeyTab=true keyTab="PATH" principal="NAME")");
  auto service = security::kerberos_service_name(*login, setting_of(all, "sasl.kerberos.service.name"));
  if (!service) return service.error();
  if (service->empty())
    return fail(errc::invalid_argument, "GSSAPI requires sasl.kerberos.service.name, which is usually kafka");
  login->service_name = std::move(*service);
  return std::move(*login);
}

result<void> read_login(const client_settings& all, net::client_security& to) {
  to.mechanism = setting_of(all, "sasl.mechanism", "GSSAPI");
  const auto modules = modules_of(all);
  if (!modules) return modules.error();
  if (to.mechanism == security::gssapi_mechanism) {
    auto login = read_kerberos_login(all, *modules);
    if (!login) return login.error();
    to.kerberos = net::make_gss_initiator({std::move(*login)});
    return {};
  }
  const auto& options = modules->front().options;
  if (to.mechanism == security::oauth_mechanism) return follow_token(all, options, to);
  to.identity.user = setting_of(options, "username");
  to.identity.password = setting_of(options, "password");
  to.identity.is_delegated = boost::algorithm::iequals(setting_of(options, "tokenauth"), "true");
  if (to.identity.user.empty())
    return fail(errc::invalid_argument, modules->front().name + R"( has no username="..." option)");
  return {};
}

}  // namespace jackdaw::cli
