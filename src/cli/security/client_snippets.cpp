#include "client_snippets.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/case_conv.hpp>

#include "jackdaw/admin/arguments.hpp"
#include "kit/admin_names.hpp"

namespace jackdaw::cli {
namespace {

std::string protocol_of(const client_login& l) { return l.has_tls ? "SASL_SSL" : "SASL_PLAINTEXT"; }

// Between quotes, in any of these languages.
std::string in_quotes(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return '"' + out + '"';
}

// "one:9093,two:9093" as the items of a list.
std::string each_in_quotes(std::string_view servers) {
  std::string out;
  for (const auto& server : split_list(servers)) out += (out.empty() ? "" : ", ") + in_quotes(server);
  return out;
}

std::string for_java(const client_login& l) {
  auto text = fmt::format(
      "bootstrap.servers={}\nsecurity.protocol={}\nsasl.mechanism={}\n"
      "sasl.jaas.config=org.apache.kafka.common.security.{} required username={} password={}{};\n",
      l.bootstrap, protocol_of(l), l.mechanism,
      l.mechanism == "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule", in_quotes(l.user),
      in_quotes(l.password), l.has_token ? R"( tokenauth="true")" : "");
  if (l.has_tls && !l.authority.empty())
    text += "ssl.truststore.type=PEM\nssl.truststore.location=" + l.authority + '\n';
  return text;
}

std::string for_librdkafka(const client_login& l) {
  auto text = fmt::format(
      "bootstrap.servers={}\nsecurity.protocol={}\nsasl.mechanism={}\nsasl.username={}\n"
      "sasl.password={}\n",
      l.bootstrap, protocol_of(l), l.mechanism, l.user, l.password);
  return l.has_tls && !l.authority.empty() ? text + "ssl.ca.location=" + l.authority + '\n' : text;
}

std::string for_python(const client_login& l) {
  const auto ca = l.has_tls && !l.authority.empty() ? "    \"ssl.ca.location\": " + in_quotes(l.authority) + ",\n" : "";
  return fmt::format(
      "settings = {{\n    \"bootstrap.servers\": {},\n    \"security.protocol\": \"{}\",\n"
      "    \"sasl.mechanism\": \"{}\",\n    \"sasl.username\": {},\n    \"sasl.password\": {},\n{}}}\n",
      in_quotes(l.bootstrap), protocol_of(l), l.mechanism, in_quotes(l.user), in_quotes(l.password), ca);
}

std::string for_kafkajs(const client_login& l) {
  const auto mechanism = boost::algorithm::to_lower_copy(l.mechanism);
  const std::string tls = !l.has_tls            ? "false"
                          : l.authority.empty() ? "true"
                                                : "{ ca: [fs.readFileSync(" + in_quotes(l.authority) + ")] }";
  return fmt::format(
      "new Kafka({{\n  brokers: [{}],\n  ssl: {},\n  sasl: {{ mechanism: \"{}\", username: {}, password: {} "
      "}},\n}})\n",
      each_in_quotes(l.bootstrap), tls, mechanism, in_quotes(l.user), in_quotes(l.password));
}

std::string for_go(const client_login& l) {
  const auto sha = l.mechanism == "SCRAM-SHA-256" ? "Sha256" : "Sha512";
  const std::string tls =
      !l.has_tls            ? ""
      : l.authority.empty() ? "\tkgo.DialTLS(),\n"
                            : "\tkgo.DialTLSConfig(&tls.Config{RootCAs: pool}), // with " + l.authority + " in pool\n";
  return fmt::format(
      "kgo.NewClient(\n\tkgo.SeedBrokers({}),\n{}\tkgo.SASL(scram.Auth{{User: {}, Pass: "
      "{}{}}}.As{}Mechanism()),\n)\n",
      each_in_quotes(l.bootstrap), tls, in_quotes(l.user), in_quotes(l.password), l.has_token ? ", IsToken: true" : "",
      sha);
}

}  // namespace

std::optional<std::string> snippet_for(std::string_view client, const client_login& login) {
  if (client == "java") return for_java(login);
  if (client == "go") return for_go(login);
  if (login.has_token) return std::nullopt;
  if (client == "librdkafka") return for_librdkafka(login);
  if (client == "python") return for_python(login);
  if (client == "kafkajs") return for_kafkajs(login);
  return std::nullopt;
}

}  // namespace jackdaw::cli
