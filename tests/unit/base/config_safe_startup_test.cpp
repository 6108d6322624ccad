// Misspelled keys fail startup, the keys of other programs do not, and localhost is not served to other machines.
#include <gmock/gmock.h>

#include "config_support.hpp"

namespace jackdaw {
namespace {

using ::testing::HasSubstr;

constexpr const char* tls_listeners =
    "listeners=CLIENTS://:1,SASL_SSL://:2\nlistener.security.protocol.map=CLIENTS:SSL,SASL_SSL:SASL_SSL,CLIENT:SSL\n";

TEST(misspelled_keys, fail_startup_with_the_correct_key) {
  for (const auto& [written, intended] :
       {std::pair<std::string, std::string>("authorizer.class.names", "authorizer.class.name"),
        {"authoriser.class.names", "authorizer.class.name"},
        {"log.retention.huors", "log.retention.hours"},
        {"log.retention.days", "log.retention.hours"},
        {"authorizer.class.name\u00a0", "authorizer.class.name"},
        {"authorizer.class", "authorizer.class.name"},
        {"kafka.authorizer.class.name", "authorizer.class.name"},
        {"log.retention.time.ms", "log.retention.ms"},
        {"retention.ms", "log.retention.ms"},
        {"LOG_RETENTION_MS", "log.retention.ms"},
        {"min.in.sync.replica", "min.insync.replicas"},
        {"ssl.clinet.auth", "ssl.client.auth"},
        {"listener.name.clients.ssl.clinet.auth", "listener.name.clients.ssl.client.auth"},
        {"listeners.name.clients.ssl.client.auth", "listener.name.clients.ssl.client.auth"},
        {"listener.name.clinets.ssl.client.auth", "listener.name.clients.ssl.client.auth"},
        {"listener.name.CLIENTS.ssl.truststore.location", "listener.name.clients.ssl.truststore.location"},
        {"listener.name.sasl.ssl.ssl.client.auth", "listener.name.sasl_ssl.ssl.client.auth"},
        {"listener.name.sasl_ssl.plain.sasl.jass.config", "listener.name.sasl_ssl.plain.sasl.jaas.config"}}) {
    auto in = file(tls_listeners + written + "=required\n");
    EXPECT_THAT(problems(in), HasSubstr(written + "; did you mean " + intended + '?'));
    in.overrides = {"jackdaw.import.kafka.ignore.settings=" + written};
    EXPECT_EQ(problems(in), "");
  }
}

TEST(misspelled_keys, do_not_include_the_keys_of_other_programs) {
  for (const std::string key :
       {"fetch.min.bytes", "segment.bytes", "metadata.log.segment.min.bytes", "log.message.timestamp.difference.max.ms",
        "confluent.ssl.client.auth", "opa.authorizer.url", "tls.client.auth", "num.io.thread",
        "listener.name.client.ssl.client.auth", "listener.name.https.ssl.client.auth",
        "listener.name.sasl.ssl.plain.sasl.jaas.config", "listener.name.clients.confluent.metadata.url"})
    EXPECT_EQ(problems(file(tls_listeners + key + "=required\n")), "") << key;
}

TEST(misspelled_keys, include_environment_variables) {
  config_input in;
  in.environment = {{"KAFKA_BROKER_IP", "10.0.0.1"},       {"KAFKA_1_NODE_ID", "1"},
                    {"KAFKA_PORT", "tcp://10.0.0.1:9092"}, {"KAFKA_CFG_LOG_RETENTION_CHECK_INTERVALS_MS", "1"},
                    {"KAFKA_LISTENER", "PLAINTEXT"},       {"KAFKA_LISTENERS", "PLAINTEXT://:1"}};
  EXPECT_EQ(problems(in), "");
  in.environment.emplace_back("KAFKA_CFG_SUPER_USER", "User:admin");
  EXPECT_THAT(problems(in), HasSubstr("KAFKA_CFG_SUPER_USER: unknown key super.user; did you mean super.users?"));
  in.environment = {{"KAFKA_LOG_RETENTION_HOURS", "168"}, {"KAFKA_LOG_RETENTION_DAYS", "365"}};
  EXPECT_THAT(problems(in), HasSubstr("unknown key log.retention.days"));
}

TEST(default_listeners, bind_the_loopback_address_that_is_advertised) {
  auto in = file("advertised.listeners=PLAINTEXT://localhost:19092\n");
  EXPECT_EQ(shown(loaded(in).listeners), "PLAINTEXT://localhost:9092/PLAINTEXT ");
  in.file_text += "listeners=PLAINTEXT://:9092\n";
  EXPECT_EQ(shown(loaded(in).listeners), "PLAINTEXT://:9092/PLAINTEXT ");
  in = {};
  in.environment = {{"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://127.0.0.1:1,SSL://broker:2"}};
  EXPECT_EQ(shown(loaded(in).listeners), "PLAINTEXT://127.0.0.1:1/PLAINTEXT SSL://:2/SSL ");
  in.environment.emplace_back("JACKDAW_CONTAINER", "1");
  EXPECT_EQ(shown(loaded(in).listeners), "PLAINTEXT://:1/PLAINTEXT SSL://:2/SSL ");
}

}  // namespace
}  // namespace jackdaw
