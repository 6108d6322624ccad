// Settings in Jackdaw's image, by the variables, files and volumes of compose files for Kafka's images.
#include <gmock/gmock.h>

#include "config_image_fixture.hpp"
#include "jackdaw/base/image_variables.hpp"

namespace jackdaw {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

TEST_F(config_image, key_stores_and_their_passwords_are_in_the_secrets_folder) {
  set({{"KAFKA_SSL_KEYSTORE_FILENAME", "k.jks"},
       {"KAFKA_SSL_KEYSTORE_CREDENTIALS", "store"},
       {"KAFKA_SSL_KEY_CREDENTIALS", "key"},
       {"KAFKA_SSL_TRUSTSTORE_FILENAME", "t.jks"},
       {"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "store"}});
  EXPECT_THAT(warnings(in), IsEmpty()) << "without TLS the files needn't be there";
  set({{"KAFKA_ADVERTISED_LISTENERS", "SSL://a:1"}});
  files["/etc/kafka/secrets/store"] = "one\n";
  EXPECT_THAT(problems(in), AllOf(HasSubstr("KAFKA_SSL_KEY_CREDENTIALS"), HasSubstr("/etc/kafka/secrets/key")));
  files["/etc/kafka/secrets/key"] = "two\r\n";
  EXPECT_EQ(setting("ssl.keystore.location"), "/etc/kafka/secrets/k.jks");
  EXPECT_EQ(setting("ssl.truststore.location"), "/etc/kafka/secrets/t.jks");
  EXPECT_EQ(setting("ssl.keystore.password"), "one");
  EXPECT_EQ(setting("ssl.truststore.password"), "one");
  EXPECT_EQ(setting("ssl.key.password"), "two");
  set({{"KAFKA_SSL_KEYSTORE_LOCATION", "/own.jks"}});
  EXPECT_EQ(setting("ssl.keystore.location"), "/own.jks");
}

TEST_F(config_image, a_variable_may_name_the_file_with_its_value) {
  set({{"KAFKA_CFG_NUM_PARTITIONS_FILE", "/run/secrets/n"}, {"KAFKA_CFG_NUM_PARTITIONS", "2"}});
  EXPECT_THAT(problems(in), AllOf(HasSubstr("KAFKA_CFG_NUM_PARTITIONS_FILE"), HasSubstr("/run/secrets/n")));
  files["/run/secrets/n"] = "7\n";
  set({{"CLUSTER_ID_FILE", "/run/secrets/n"}, {"KAFKA_LISTENER_NAME_A_SSL_KEY_PASSWORD_FILE", "/run/secrets/n"}});
  EXPECT_EQ(loaded(in).num_partitions, 7);
  EXPECT_EQ(loaded(in).cluster_id, "7");
  EXPECT_EQ(setting("listener.name.a.ssl.key.password"), "7");
  set({{"KAFKA_CONF_FILE", "/bitnami/kafka/config/server.properties"}, {"KAFKA_TLS_TRUSTSTORE_FILE", "/none"}});
  EXPECT_EQ(problems(in), "") << "these are paths themselves";
}

TEST_F(config_image, bitnamis_certificates_have_fixed_names) {
  set({{"KAFKA_CFG_LISTENERS", "SSL://:1,SASL_SSL://:2"}, {"KAFKA_CERTIFICATE_PASSWORD", "secret"}});
  const std::string folder = "/opt/bitnami/kafka/config/certs/kafka.";
  for (const char* name : {"keystore.jks", "truststore.jks", "keystore.key", "keystore.pem", "truststore.pem"})
    files[folder + name] = name;
  EXPECT_EQ(setting("ssl.keystore.location"), folder + "keystore.jks");
  EXPECT_EQ(setting("ssl.truststore.password"), "secret");
  EXPECT_EQ(setting("ssl.client.auth"), "required");
  set({{"KAFKA_TLS_TYPE", "PEM"}, {"KAFKA_TLS_CLIENT_AUTH", "none"}, {"KAFKA_TLS_SASL_SSL_CLIENT_AUTH", "required"}});
  EXPECT_EQ(setting("ssl.keystore.key"), "keystore.key");
  EXPECT_EQ(setting("ssl.keystore.certificate.chain"), "keystore.pem");
  EXPECT_EQ(setting("ssl.truststore.location"), folder + "truststore.pem");
  EXPECT_EQ(setting("ssl.client.auth"), "none");
  EXPECT_EQ(setting("listener.name.sasl_ssl.ssl.client.auth"), "required");
}

TEST_F(config_image, bitnamis_users_log_in_on_their_own_listeners) {
  set({{"KAFKA_CFG_LISTENERS", "A://:1,B://:2,C://:3"},
       {"KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP", "A:SASL_PLAINTEXT,B:SASL_PLAINTEXT,C:SASL_PLAINTEXT"},
       {"KAFKA_CFG_CONTROLLER_LISTENER_NAMES", "C"},
       {"KAFKA_CFG_INTER_BROKER_LISTENER_NAME", "B"}});
  EXPECT_EQ(setting("listener.name.a.plain.sasl.jaas.config"), "not set") << "there is no default password";
  set({{"KAFKA_CLIENT_USERS", "alice;bob"},
       {"KAFKA_CLIENT_PASSWORDS", "a\"\\,b"},
       {"KAFKA_INTER_BROKER_PASSWORD", "of-brokers"},
       {"KAFKA_CONTROLLER_PASSWORD", "of-controllers"}});
  const std::string plain = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  EXPECT_EQ(setting("listener.name.a.plain.sasl.jaas.config"), plain + R"(user_alice="a\"\\" user_bob="b";)");
  EXPECT_THAT(setting("listener.name.b.scram-sha-512.sasl.jaas.config"),
              HasSubstr(R"(username="user" password="of-brokers")"));
  EXPECT_THAT(setting("listener.name.c.plain.sasl.jaas.config"),
              AllOf(HasSubstr(R"(user_controller_user="of-controllers")"), Not(HasSubstr("alice"))));
  EXPECT_EQ(setting("listener.name.c.sasl.enabled.mechanisms"), "PLAIN");
  EXPECT_THAT(warnings(in), IsEmpty());
  set({{"KAFKA_OPTS", "-Djava.security.auth.login.config=/own.conf"}});
  EXPECT_THAT(setting("listener.name.a.plain.sasl.jaas.config"), HasSubstr("alice")) << "the file is missing";
  files["/own.conf"] = "Client {};";
  EXPECT_THAT(setting("listener.name.a.plain.sasl.jaas.config"), HasSubstr("alice"));
  files["/own.conf"] = "KafkaServer {};";
  EXPECT_EQ(setting("listener.name.a.plain.sasl.jaas.config"), "not set");
  set({{"KAFKA_CLIENT_PASSWORDS", "only-one"}});
  EXPECT_THAT(problems(in), AllOf(HasSubstr("KAFKA_CLIENT_PASSWORDS"), Not(HasSubstr("only-one"))));
}

TEST_F(config_image, first_topics_are_checked_before_the_start) {
  set({{"KAFKA_CREATE_TOPICS", "a:3:1, b:1:2:compact,c"}});
  const auto topics = read_image_variables(in.environment, in.read_file).value().topics;
  ASSERT_EQ(topics.size(), 3U);
  EXPECT_EQ(topics[0].partitions, 3);
  EXPECT_EQ(topics[1].replicas, 2);
  EXPECT_EQ(topics[1].cleanup_policy, "compact");
  EXPECT_EQ(topics[2].partitions, -1);
  for (const char* bad : {"a:x:1", "a:1:0", ":1:1", "a:1:70000", "a:1:1:compact:more"}) {
    set({{"KAFKA_CREATE_TOPICS", bad}});
    EXPECT_THAT(problems(in), AllOf(HasSubstr("KAFKA_CREATE_TOPICS"), HasSubstr(bad)));
  }
}

TEST_F(config_image, data_goes_into_the_volume_that_is_mounted) {
  mount("/tmp");
  mount("/bitnami/kafka/config/server.properties");
  EXPECT_EQ(directory(), "./data");
  set({{"PWD", "/opt/kafka/bin"}});
  EXPECT_EQ(directory(), "/var/lib/kafka/data");
  for (const auto& [at, expected] : {std::pair("/var/lib/kafka", "/var/lib/kafka/logs"),
                                     {"/tmp/kafka-logs", "/tmp/kafka-logs"},
                                     {"/tmp/kraft-combined-logs", "/tmp/kraft-combined-logs"},
                                     {"/bitnami", "/bitnami/kafka/data"}}) {
    mount(at);
    EXPECT_EQ(directory(), expected);
  }
  set({{"KAFKA_LOG_DIRS", "/own"}});
  mount("/own");
  EXPECT_EQ(directory(), "/own");
}

TEST_F(config_image, data_of_an_earlier_start_is_not_left_behind) {
  mount("/bitnami/kafka");
  files["data/meta.properties"] = "x";
  EXPECT_EQ(directory(), "./data");
  EXPECT_THAT(warnings(in), ElementsAre(HasSubstr("/bitnami/kafka/data")));
}

TEST_F(config_image, data_is_found_whatever_is_mounted_beside_it) {
  mount("/tmp/kafka-logs", "/");
  mount("/var/lib/kafka");
  mount("/var/lib/kafka/data");
  EXPECT_EQ(directory(), "./data") << "a tmpfs doesn't win over the named volume";
  files["/var/lib/kafka/logs/meta.properties"] = "x";
  EXPECT_EQ(directory(), "/var/lib/kafka/logs");
}

TEST_F(config_image, data_in_two_places_ends_the_start) {
  mount("/bitnami");
  files["data/meta.properties"] = files["/var/lib/kafka/data/meta.properties"] = "x";
  EXPECT_EQ(problems(in), "") << "these are two paths of one directory";
  files["/bitnami/kafka/data/meta.properties"] = "y";
  EXPECT_THAT(problems(in), AllOf(HasSubstr("./data and /bitnami/kafka/data"), HasSubstr("log.dirs")));
}

TEST_F(config_image, a_log_directory_outside_the_volume_opens_only_if_it_exists) {
  set({{"KAFKA_LOG_DIRS", "/var/lib/kafka/data"}});
  mount("/var/lib/kafka");
  EXPECT_THAT(problems(in), HasSubstr("log.dirs=/var/lib/kafka/logs"));
  files["/var/lib/kafka/data/meta.properties"] = "x";
  EXPECT_THAT(warnings(in), ElementsAre(HasSubstr("log.dirs=/var/lib/kafka/logs")));
  set({{"KAFKA_METADATA_LOG_DIR", "/tmp/metadata"}});
  EXPECT_THAT(problems(in), HasSubstr("set metadata.log.dir="));
}

TEST_F(config_image, only_a_data_volume_of_the_user_restricts_the_log_directory) {
  set({{"KAFKA_LOG_DIRS", "/tmp/kraft-combined-logs"}});
  mount("/tmp", "/");
  mount("/etc/kafka/secrets");
  mount("/data", "/project/fixtures");
  mount("/var/lib/kafka/data", "/var/lib/containerd/containers/1/volumes/" + std::string(64, 'a'));
  EXPECT_EQ(problems(in), "");
  mount("/kafka");
  EXPECT_THAT(problems(in), HasSubstr("log.dirs=/kafka"));
  mount("/tmp/kraft-combined-logs");
  EXPECT_EQ(problems(in), "");
}

TEST_F(config_image, bind_mount_for_data_must_be_used) {
  set({{"KAFKA_LOG_DIRS", "/tmp/kraft-combined-logs"}});
  mount("/kafka-data", "/project/data");
  EXPECT_THAT(problems(in), HasSubstr("log.dirs=/kafka-data"));
}

TEST_F(config_image, clients_need_certificates_wherever_the_keys_are) {
  set({{"KAFKA_CFG_LISTENERS", "SSL://:1"},
       {"KAFKA_CFG_SSL_KEYSTORE_LOCATION", "/own.jks"},
       {"KAFKA_CERTIFICATE_PASSWORD", "secret"}});
  EXPECT_EQ(setting("ssl.client.auth"), "not set");
  EXPECT_EQ(setting("ssl.keystore.password"), "secret");
  set({{"KAFKA_TLS_SSL_CLIENT_AUTH", "required"}});
  EXPECT_EQ(setting("listener.name.ssl.ssl.client.auth"), "required");
  set({{"KAFKA_CFG_SSL_KEYSTORE_LOCATION", "/opt/bitnami/kafka/config/certs/own.jks"}});
  EXPECT_EQ(setting("ssl.client.auth"), "required");
  set({{"KAFKA_CFG_SSL_KEYSTORE_LOCATION", "/own.jks"}, {"KAFKA_TLS_CLIENT_AUTH", "requested"}});
  EXPECT_EQ(setting("ssl.client.auth"), "requested");
}

TEST_F(config_image, variables_that_are_not_needed_do_not_end_the_start) {
  set({{"KAFKA_CFG_LISTENERS", "SSL://:1"},
       {"KAFKA_CFG_LISTENER_NAME_SSL_SSL_KEYSTORE_LOCATION", "/own.jks"},
       {"KAFKA_CLIENT_USERS", "alice"}});
  for (const std::string store : {"keystore", "truststore"})
    files["/opt/bitnami/kafka/config/certs/kafka." + store + ".jks"] = "x";
  EXPECT_EQ(setting("ssl.truststore.location"), "not set");
  EXPECT_THAT(warnings(in), ElementsAre(HasSubstr("no default password")));
}

TEST_F(config_image, a_volume_that_would_stay_empty_fails_startup) {
  set({{"KAFKA_LOG_DIRS", "/tmp/kraft-combined-logs"}});
  EXPECT_THAT(warnings(in), IsEmpty());
  mount("/var/lib/kafka/data");
  EXPECT_THAT(problems(in), HasSubstr("log.dirs=/var/lib/kafka/data"));
}

TEST_F(config_image, bitnamis_file_is_read_where_it_is_mounted) {
  files["/bitnami/kafka/config/server.properties"] = "num.partitions=5\n";
  EXPECT_EQ(loaded(in).num_partitions, 5);
}

TEST_F(config_image, a_host_name_that_nobody_knows_is_not_advertised) {
  set({{"KAFKA_NUM_PARTITIONS", "3"}});
  files["/etc/hostname"] = "3f2a1b9c0d4e\n";
  files["/etc/resolv.conf"] = "nameserver 192.0.2.1\n";
  EXPECT_EQ(shown(loaded(in).advertised_listeners), "PLAINTEXT://localhost:9092/PLAINTEXT ");
  files["/etc/resolv.conf"] = "nameserver 127.0.0.11\n";
  EXPECT_EQ(shown(loaded(in).advertised_listeners), "PLAINTEXT://:9092/PLAINTEXT ");
}

TEST_F(config_image, brokers_of_one_zookeeper_are_told_that_they_are_apart) {
  set({{"KAFKA_ZOOKEEPER_CONNECT", "zookeeper:2181"}});
  EXPECT_THAT(warnings(in), ::testing::Contains(HasSubstr("Starting as a single-node cluster")));
}

TEST_F(config_image, a_node_in_the_place_of_a_registry_is_told_where_its_schemas_are) {
  set({{"SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS", "kafka1:29092"}});
  EXPECT_THAT(warnings(in), ::testing::Contains(HasSubstr("schemas in its own data directory")));
}

TEST_F(config_image, the_usual_listeners_need_no_protocol_map) {
  set({{"KAFKA_LISTENERS", "PLAINTEXT://:1,CONTROLLER://:2,PLAINTEXT_HOST://:3"}});
  EXPECT_EQ(shown(loaded(in).listeners), "PLAINTEXT://:1/PLAINTEXT PLAINTEXT_HOST://:3/PLAINTEXT ");
  EXPECT_EQ(shown(loaded(in).controller_listeners), "CONTROLLER://:2/PLAINTEXT ");
}

}  // namespace
}  // namespace jackdaw
