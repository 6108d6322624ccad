// Settings that stand elsewhere, and settings that look as if they protected a listener.
#include <gmock/gmock.h>

#include "config_support.hpp"
#include "jackdaw/base/node_listeners.hpp"

namespace jackdaw {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

result<std::string> some_files(const std::string& path) {
  if (path == "/secrets/users") return std::string("alice=wonderland\n");
  if (path == "/secrets/changed") return std::string("alice=old\nalice=new\n");
  if (path == "/secrets/partitions") return std::string("7");
  if (path == "/mnt/shared/config/server.properties")
    return std::string("listeners=PLAINTEXT://:1\njackdaw.http.listeners=\n");
  return fail(errc::not_found, path + " isn't there");
}

config_input with_providers(const std::string& lines) {
  std::string text = "config.providers=file,dir,env,vault\nconfig.providers.vault.class=com.example.Vault\n";
  for (const auto& [name, type] : {std::pair("file", "File"), {"dir", "Directory"}, {"env", "EnvVar"}})
    text += std::string("config.providers.") + name + ".class=org.apache.kafka.common.config.provider." + type +
            "ConfigProvider\n";
  auto in = file(text + lines);
  in.environment = {{"RACK", "west"}};
  in.read_file = some_files;
  return in;
}

TEST(config_sources, providers_look_up_values) {
  const auto in = with_providers(
      "client.quota.callback.class=in ${file:/secrets/users:alice} ${other:x}\n"
      "num.partitions=${dir:/secrets:partitions}\nbroker.rack=${env:RACK}\n");
  const auto c = loaded(in);
  EXPECT_EQ(c.settings.at("client.quota.callback.class"), "in wonderland ${other:x}");
  EXPECT_EQ(c.num_partitions, 7);
  EXPECT_EQ(c.rack, "west");
  EXPECT_THAT(warnings(with_providers("ssl.key.password=${env:RACK}")), IsEmpty());
}

TEST(config_sources, a_reference_without_a_provider_is_no_secret) {
  for (const std::string key : {"delegation.token.secret.key", "listener.name.a.plain.sasl.jaas.config"})
    EXPECT_THAT(problems(file(key + "=prod-${file:/secrets/users:alice} x")),
                HasSubstr("Cannot resolve " + key + ": the provider in"));
}

TEST(config_sources, the_last_line_of_a_key_counts_in_a_providers_file) {
  const auto in = with_providers("ssl.key.password=${file:/secrets/changed:alice}\n");
  EXPECT_EQ(loaded(in).settings.at("ssl.key.password"), "new");
}

TEST(config_sources, a_reference_that_leads_nowhere_is_no_password) {
  for (const std::string reference : {"${file:/secrets/users:bob}", "${file:/none:a}", "${env:NONE}", "${vault:a:b}"})
    EXPECT_THAT(problems(with_providers("ssl.key.password=" + reference)), HasSubstr("ssl.key.password: "))
        << reference;
}

TEST(config_sources, a_container_reads_the_file_that_is_mounted_for_apaches_image) {
  config_input in;
  in.read_file = some_files;
  EXPECT_EQ(loaded(in).listeners.at(0).port, 9092);
  in.environment = {{"JACKDAW_CONTAINER", "1"}};
  EXPECT_EQ(loaded(in).listeners.at(0).port, 1);
  EXPECT_THAT(loaded(in).http_listeners, IsEmpty());
  EXPECT_EQ(loaded(in).registry_listeners.at(0).host, "");
  in.read_file = [](const std::string& path) -> result<std::string> {
    return fail(errc::io, path + " is another user's");
  };
  EXPECT_THAT(problems(in), HasSubstr("/mnt/shared/config/server.properties"));
}

TEST(config_sources, a_mounted_file_does_not_lead_away_from_the_data_of_an_earlier_release) {
  config_input in;
  in.environment = {{"JACKDAW_CONTAINER", "1"}};
  in.read_file = [](const std::string& path) -> result<std::string> {
    if (path.ends_with("data/meta.properties")) return std::string("x");
    return some_files(path);
  };
  EXPECT_EQ(problems(in), "");
  in.read_file = [](const std::string& path) -> result<std::string> {
    if (path.ends_with("data/meta.properties")) return std::string("x");
    if (path == "/mnt/shared/config/server.properties") return std::string("log.dirs=/tmp/logs\n");
    return some_files(path);
  };
  EXPECT_THAT(problems(in), HasSubstr("unused=./data configured=/tmp/logs"));
}

constexpr const char* two_listeners = "listeners=A://:1,B://:2\nlistener.security.protocol.map=A:SSL,B:SASL_SSL\n";

TEST(config_sources, client_certificates_are_asked_for_beside_sasl_only_by_the_listeners_own_key) {
  auto in = file(std::string(two_listeners) + "ssl.client.auth=required\n");
  EXPECT_EQ(value_of_listener(loaded(in), "A", "ssl.client.auth").text(), "required");
  EXPECT_EQ(value_of_listener(loaded(in), "B", "ssl.client.auth").text(), "none");
  EXPECT_THAT(warnings(in), ElementsAre(HasSubstr("listener.name.b.ssl.client.auth")));
  in.file_text += "listener.name.b.ssl.client.auth=requested\n";
  EXPECT_EQ(value_of_listener(loaded(in), "B", "ssl.client.auth").text(), "requested");
  EXPECT_THAT(warnings(in), IsEmpty());
}

TEST(config_sources, controllers_that_log_in_by_sasl_are_not_asked_for_certificates_by_the_brokers_key) {
  const auto c = loaded(file(std::string(two_listeners) + "controller.listener.names=B\nssl.client.auth=required\n"));
  EXPECT_EQ(value_of_listener(c, "B", "ssl.client.auth").text(), "none");
}

TEST(config_sources, the_only_listener_takes_nodes_and_keeps_the_limits_of_clients) {
  const auto c = loaded(file("listeners=PLAINTEXT://:1\n"));
  EXPECT_TRUE(takes_nodes(c, "PLAINTEXT"));
  EXPECT_EQ(use_of(c, "PLAINTEXT"), listener_use::clients);
}

TEST(config_sources, keys_of_a_listener_that_nothing_reads_get_a_warning) {
  for (const std::string line :
       {"a.max.connections=1", "A.ssl.keystore.type=PEM", "c.ssl.client.auth=required", "b.sasl.jaas.config=x",
        "b.scram.sasl.jaas.config=x", "b.plain.ssl.client.auth=required"})
    EXPECT_THAT(warnings(file(two_listeners + ("listener.name." + line))), ElementsAre(HasSubstr("has no effect")))
        << line;
  for (const std::string line :
       {"b.plain.sasl.jaas.config=x", "http.ssl.client.auth=required", "b.plain.connections.max.reauth.ms=1"})
    EXPECT_THAT(warnings(file(two_listeners + ("listener.name." + line))), IsEmpty()) << line;
}

TEST(config_sources, a_line_of_a_private_key_that_lacks_its_backslash_is_not_told) {
  EXPECT_THAT(warnings(file("MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQ\n")),
              ElementsAre(HasSubstr("[hidden]")));
}

}  // namespace
}  // namespace jackdaw
