// Keys, certificates and logins by the variables and paths of Kafka's images. A setting that is given always wins.
#include <algorithm>

#include "image.hpp"
#include "jackdaw/base/image_variables.hpp"
#include "jackdaw/base/java_options.hpp"
#include "jackdaw/base/node_listeners.hpp"
#include "jackdaw/base/text_file.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

class image_security {
 public:
  image_security(settings& to, const variable_list& environment, read_file_function read_file)
      : to_(to), environment_(environment), read_file_(read_file) {}

  // Apache's and Confluent's variables name files in /etc/kafka/secrets.
  void add_secrets_folder() {
    const std::string folder = "/etc/kafka/secrets/";
    for (const auto& [variable, key] : {std::pair("KAFKA_SSL_KEYSTORE_FILENAME", "ssl.keystore.location"),
                                        {"KAFKA_SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location"}}) {
      if (!value(variable).empty()) offer(key, folder + value(variable), variable);
    }
    for (const auto& [variable, key] : {std::pair("KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password"),
                                        {"KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password"},
                                        {"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password"}}) {
      if (!value(variable).empty()) offer_file(key, folder + value(variable), variable);
    }
  }

  void add_bitnami_certificates(const std::vector<listener_config>& listeners) {
    const auto has_keys = [this](const std::string& prefix) {
      return to_.has(prefix + "ssl.keystore.location") || to_.has(prefix + "ssl.keystore.key");
    };
    const auto lacks_keys = [&](const auto& l) { return has_tls(l.security) && !has_keys(listener_prefix(l.name)); };
    const bool has_bitnami_keys = has_keys("") ? is_bitnami_certificate(to_.text("ssl.keystore.location"))
                                               : std::ranges::any_of(listeners, lacks_keys) && add_bitnami_keys();
    if (has_bitnami_keys) add_bitnami_authorities();
    for (const std::string store : {"ssl.keystore", "ssl.truststore"}) {
      if (to_.has(store + ".location") && config_text::to_upper(to_.text(store + ".type")) != "PEM")
        offer_variable(store + ".password", "KAFKA_CERTIFICATE_PASSWORD");
    }
    if (has_keys("")) offer_variable("ssl.key.password", "KAFKA_CERTIFICATE_PASSWORD");
    // Wherever the keys come from: without these settings a client that has no certificate gets in.
    offer_variable("ssl.client.auth", "KAFKA_TLS_CLIENT_AUTH");
    const auto has_no_login = [](const auto& l) { return l.security == security_protocol::ssl; };
    if (has_bitnami_keys && std::ranges::any_of(listeners, has_no_login))
      offer("ssl.client.auth", "required", "KAFKA_TLS_CLIENT_AUTH");
    for (const auto& l : listeners)
      offer_variable(listener_prefix(l.name) + "ssl.client.auth", "KAFKA_TLS_" + l.name + "_CLIENT_AUTH");
  }

  void add_bitnami_logins(const broker_config& config, const image_users& users) {
    const char* const variable = "KAFKA_CLIENT_USERS";
    offer("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512", variable);
    const config_list enabled = to_.list("sasl.enabled.mechanisms");
    const bool has_plain = enabled.empty() || std::ranges::count(enabled, "PLAIN") > 0;
    offer("sasl.mechanism.inter.broker.protocol", has_plain ? "PLAIN" : enabled.front(), variable);
    offer("sasl.mechanism.controller.protocol", "PLAIN", variable);
    for (const auto& l : config.listeners) {
      const auto node = l.name == config.inter_broker_listener ? users.broker : std::nullopt;
      if (has_sasl(l.security)) offer_logins(l.name, node, users.clients);
    }
    auto of_controllers = config.controller_listeners;
    if (const auto l = listener_of_controllers(config); l && of_controllers.empty()) of_controllers.push_back(*l);
    for (const auto& l : of_controllers) {
      if (!has_sasl(l.security)) continue;
      offer(listener_prefix(l.name) + "sasl.enabled.mechanisms", to_.text("sasl.mechanism.controller.protocol"),
            variable);
      offer_logins(l.name, users.controller, {});
    }
  }

 private:
  std::string value(std::string_view variable) const { return variable_value(environment_, variable); }

  bool is_bitnami_certificate(const std::string& path) const {
    return std::ranges::any_of(bitnami_config_directories(environment_), [&path](const std::string& folder) {
      return path.find(folder + "/certs/") != std::string::npos;
    });
  }

  bool is_pem() const { return config_text::to_upper(value("KAFKA_TLS_TYPE")) == "PEM"; }

  // Bitnami's files have fixed names. False: there is none.
  bool add_bitnami_keys() {
    const char* const variable = "KAFKA_TLS_TYPE";
    const std::string keys = bitnami_file(is_pem() ? "kafka.keystore.key" : "kafka.keystore.jks");
    if (keys.empty()) return false;
    if (is_pem()) {
      offer("ssl.keystore.type", "PEM", variable);
      offer_file("ssl.keystore.key", keys, variable);
      offer_file("ssl.keystore.certificate.chain", keys.substr(0, keys.rfind('.')) + ".pem", variable);
    } else {
      offer("ssl.keystore.location", keys, variable);
    }
    return true;
  }

  void add_bitnami_authorities() {
    std::string trusted = value("KAFKA_TLS_TRUSTSTORE_FILE");
    if (trusted.empty()) trusted = bitnami_file(is_pem() ? "kafka.truststore.pem" : "kafka.truststore.jks");
    if (!trusted.empty()) offer("ssl.truststore.location", trusted, "KAFKA_TLS_TYPE");
    if (is_pem()) offer("ssl.truststore.type", "PEM", "KAFKA_TLS_TYPE");
  }

  void offer(const std::string& key, const std::string& text, const std::string& variable) {
    if (!to_.has(key)) to_.add({key, text, "environment variable " + variable}, false);
  }
  void offer_variable(const std::string& key, const std::string& variable) {
    if (!value(variable).empty()) offer(key, value(variable), variable);
  }
  void offer_file(const std::string& key, const std::string& path, const std::string& variable) {
    if (to_.has(key)) return;
    const auto text = secret_in_file(path, read_file_);
    if (text) return offer(key, *text, variable);
    to_.problem("environment variable " + variable + "=" + value(variable) + ": " + text.error().detail);
  }

  // Empty: it is in neither folder. A file that can't be read is named by the error of the listener.
  std::string bitnami_file(std::string_view name) const {
    for (const auto& folder : bitnami_config_directories(environment_)) {
      std::string path = folder + "/certs/" + std::string(name);
      if (const auto text = read_file_(path); text || text.error().code != errc::not_found) return path;
    }
    return {};
  }

  static std::string jaas_option(const std::string& name, std::string_view text) {
    std::string option = ' ' + name + "=\"";
    for (const char c : text) {
      if (c == '"' || c == '\\') option += '\\';
      option += c;
    }
    return option + '"';
  }

  // `node`: as whom this node logs in to others on that listener.
  void offer_logins(const std::string& listener, const std::optional<image_user>& node, std::vector<image_user> users) {
    std::string own;
    if (node) own = jaas_option("username", node->name) + jaas_option("password", node->password);
    if (node && std::ranges::count(users, node->name, &image_user::name) == 0) users.push_back(*node);
    std::string plain = "plain.PlainLoginModule required" + own;
    for (const auto& user : users) plain += jaas_option("user_" + user.name, user.password);
    const std::string scram = "scram.ScramLoginModule required" + own;
    for (const auto& [mechanism, module] :
         {std::pair("plain", plain), {"scram-sha-256", scram}, {"scram-sha-512", scram}}) {
      offer(listener_prefix(listener) + mechanism + ".sasl.jaas.config",
            "org.apache.kafka.common.security." + module + ';', "KAFKA_CLIENT_USERS");
    }
  }

  settings& to_;
  const variable_list& environment_;
  read_file_function read_file_;
};

// KAFKA_OPTS often specifies a file that only older images generated, or one with only ZooKeeper credentials.
bool may_define_server_users(const std::string& jaas_file, read_file_function read_file) {
  if (jaas_file.empty() || read_file == nullptr) return !jaas_file.empty();
  const auto bytes = read_file(jaas_file);
  if (!bytes) return bytes.error().code != errc::not_found;
  const auto text = decode_text(*bytes, text_encoding::latin_1);
  return !text || text->find("KafkaServer") != std::string::npos;
}

}  // namespace

void add_image_security(settings& to, const broker_config& config, const variable_list& environment,
                        read_file_function read_file) {
  image_security security(to, environment, read_file);
  const auto listeners = all_listeners(config);
  if (read_file != nullptr && std::ranges::any_of(listeners, has_tls, &listener_config::security)) {
    security.add_secrets_folder();
    security.add_bitnami_certificates(listeners);
  }
  const auto variables = read_image_variables(environment, read_file);
  if (!variables) return to.problem(variables.error().detail);
  if (variables->users.clients.empty() && !variable_value(environment, "KAFKA_CLIENT_USERS").empty())
    to.warn("KAFKA_CLIENT_USERS has no effect without KAFKA_CLIENT_PASSWORDS: there is no default password");
  if (!variables->users.controller) return;
  if (const auto file = jaas_file_in(variable_value(environment, "KAFKA_OPTS"));
      may_define_server_users(file, read_file))
    return to.warn("Environment variables ignored: the JAAS file " + file +
                   " defines the PLAIN users and the inter-node credentials. KAFKA_CLIENT_USERS and the related "
                   "variables only create SCRAM users");
  broker_config so_far = config;
  so_far.settings = to.plain();
  security.add_bitnami_logins(so_far, variables->users);
}

}  // namespace jackdaw::config_loader
