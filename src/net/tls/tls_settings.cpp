#include "jackdaw/net/tls_settings.hpp"

#include <fmt/format.h>
#include "jackdaw/base/text.hpp"
#include "jackdaw/base/text_file.hpp"
#include "jackdaw/disk/whole_file.hpp"

namespace jackdaw::net {
namespace {

// Accepts every byte, because the comments in a PEM file can have any encoding.
constexpr auto pem_encoding = text_encoding::latin_1;

std::vector<std::string> items_of(const std::string& text) { return list_items(text, " \t\n\v\f\r"); }

// A mounted Kubernetes TLS Secret has the key and the certificate chain in separate files.
result<std::string> read_keystore(const std::string& path) {
  if (!disk::is_directory(path)) return disk::whole_file(path);
  const auto key = disk::text_file(path + "/tls.key", pem_encoding);
  if (!key) return key.error();
  const auto chain = disk::text_file(path + "/tls.crt", pem_encoding);
  if (!chain) return chain.error();
  return *key + '\n' + *chain;
}

// A file, or PEM text in the settings themselves.
result<tls_store> store_of(const ssl_settings& settings, const std::string& prefix, const std::string& pem) {
  tls_store store;
  store.password = settings(prefix + "password");
  const auto path = settings(prefix + "location");
  const bool has_text = pem.find_first_not_of(" \n") != std::string::npos;
  if (path.empty()) {
    if (has_text) store.bytes = pem;
    return store;
  }
  if (has_text) return fail(errc::invalid_argument, prefix + "location and inline PEM data are both set: use only one");
  auto bytes = prefix == "ssl.keystore." ? read_keystore(path) : disk::whole_file(path);
  if (!bytes) return fail(bytes.error().code, prefix + "location: " + bytes.error().detail);
  auto text = decode_text(*bytes, pem_encoding);
  const bool is_pem = text && text->find("-----BEGIN ") != std::string::npos;
  store.bytes = std::move(is_pem ? *text : *bytes);
  return store;
}

}  // namespace

result<tls_options> read_tls_options(const ssl_settings& settings) {
  tls_options o;
  auto keys = store_of(settings, "ssl.keystore.",
                       settings("ssl.keystore.key") + '\n' + settings("ssl.keystore.certificate.chain"));
  if (!keys) return keys.error();
  o.keys = std::move(*keys);
  o.keys.key_password = settings("ssl.key.password");
  auto trust = store_of(settings, "ssl.truststore.", settings("ssl.truststore.certificates"));
  if (!trust) return trust.error();
  o.trust = std::move(*trust);
  const auto wanted = settings("ssl.client.auth");
  o.from_clients = wanted == "required"    ? client_certificates::required
                   : wanted == "requested" ? client_certificates::requested
                                           : client_certificates::none;
  if (auto protocols = items_of(settings("ssl.enabled.protocols")); !protocols.empty())
    o.protocols = std::move(protocols);
  o.cipher_suites = items_of(settings("ssl.cipher.suites"));
  o.checks_host = !settings("ssl.endpoint.identification.algorithm").empty();
  return o;
}

ssl_settings listener_ssl_settings(const broker_config& config, const listener_config& l) {
  return [&config, &l](const std::string& key) {
    const auto v = value_of_listener(config, l.name, key);
    if (v.is_null()) return std::string();
    const bool is_list = find_key(config_scope::broker, key)->type == config_type::list;
    return is_list ? fmt::format("{}", fmt::join(v.list(), ",")) : v.text();
  };
}

result<void> check_client_truststore(const tls_options& options, const listener_config& l) {
  if (options.from_clients == client_certificates::none || !options.trust.bytes.empty()) return {};
  return fail(errc::invalid_argument,
              fmt::format("Missing truststore for client certificates: ssl.client.auth is enabled on listener {}. Set "
                          "ssl.truststore.location in server.properties to the CAs that issue them, or set "
                          "{}ssl.client.auth=none. To accept certificates of all public CAs, as Kafka does, use "
                          "/etc/ssl/certs/ca-certificates.crt as the truststore",
                          l.name, listener_prefix(l.name)));
}

}  // namespace jackdaw::net
