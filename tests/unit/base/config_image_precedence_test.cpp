// Precedence, aliases and escapes in the image, data written under earlier rules, and ZooKeeper settings.
#include <algorithm>

#include "config_image_fixture.hpp"
#include "jackdaw/base/java_options.hpp"

namespace jackdaw {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* bitnami_properties = "/bitnami/kafka/config/server.properties";

TEST_F(config_image, bitnami_file_replaces_variables) {
  set({{"KAFKA_CFG_LISTENERS", "PLAINTEXT://:1"},
       {"KAFKA_SUPER_USERS", "User:old"},
       {"KAFKA_TLS_SSL_CLIENT_AUTH", "none"},
       {"KAFKA_KRAFT_CLUSTER_ID", "id"},
       {"KAFKA_MOUNTED_CONF_DIR", "/mounted/"}});
  for (const char* path :
       {bitnami_properties, "/mounted/server.properties", "/opt/bitnami/kafka/config/server.properties"}) {
    files[path] = std::string("process.roles=broker,controller\nlisteners=SSL://:1\nbroker.rack=") + path;
    EXPECT_EQ(setting("broker.rack"), path);
    EXPECT_EQ(setting("listeners"), "SSL://:1");
    EXPECT_EQ(setting("super.users"), "not set");
    EXPECT_EQ(setting("listener.name.ssl.ssl.client.auth"), "not set");
    EXPECT_EQ(loaded(in).cluster_id, "id");
    EXPECT_THAT(warnings(in), Contains(AllOf(HasSubstr(path), HasSubstr("KAFKA_SUPER_USERS, KAFKA_TLS_SSL"))));
  }
  EXPECT_THAT(warnings(in), Contains(HasSubstr("Configuration file ignored: /mounted/server.properties")));
}

TEST_F(config_image, rejects_security_that_only_ignored_variables_enable) {
  files[bitnami_properties] = "process.roles=broker,controller\nlisteners=PLAINTEXT://:1,SSL://:2";
  for (const auto& [name, value] : {std::pair("KAFKA_CFG_LISTENERS", "SASL_PLAINTEXT://:1"),
                                    {"KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:SSL,SSL:SSL"},
                                    {"KAFKA_CFG_AUTHORIZER_CLASS_NAME", "any"},
                                    {"KAFKA_CFG_SSL_CLIENT_AUTH", "required"},
                                    {"KAFKA_TLS_CLIENT_AUTH", "required"}}) {
    in.environment.emplace_back(name, value);
    EXPECT_THAT(problems(in), AllOf(HasSubstr("Security setting would be ignored"), HasSubstr(name)));
    in.environment.pop_back();
  }
}

TEST_F(config_image, variables_override_apache_file_with_a_warning) {
  files["/mnt/shared/config/server.properties"] = "ssl.key.password=first";
  set({{"KAFKA_SSL_KEY_PASSWORD", "second"}});
  EXPECT_EQ(setting("ssl.key.password"), "second");
  EXPECT_THAT(warnings(in), ElementsAre(AllOf(HasSubstr("Setting overridden"), Not(HasSubstr("second")))));
}

TEST_F(config_image, aliases_do_not_depend_on_environment_order) {
  set({{"KAFKA_MAX_MESSAGE_BYTES", "5000"}, {"KAFKA_NUM_PARTITIONS", "2"}, {"KAFKA_SSL_CLIENT_AUTH", "none"}});
  EXPECT_EQ(setting("message.max.bytes"), "not set");
  set({{"KAFKA_CFG_NUM_PARTITIONS", "3"},
       {"KAFKA_CFG_SSL_CLIENT_AUTH", "required"},
       {"KAFKA_CFG_LISTENERS", "SASL_PLAINTEXT://:1"},
       {"KAFKA_BROKER_USER", "a"},
       {"KAFKA_BROKER_PASSWORD", "b"}});
  for (int order = 0; order < 2; ++order) {
    EXPECT_EQ(setting("message.max.bytes"), "5000");
    EXPECT_EQ(setting("num.partitions"), "2");
    EXPECT_EQ(setting("ssl.client.auth"), "required");
    EXPECT_THAT(setting("listener.name.sasl_plaintext.plain.sasl.jaas.config"), HasSubstr(R"(user_a="b")"));
    std::ranges::reverse(in.environment);
  }
}

TEST_F(config_image, removes_only_the_leading_prefix) {
  set({{"KAFKA_LISTENER_NAME_KAFKA_SSL_CLIENT_AUTH", "required"}});
  EXPECT_EQ(setting("listener.name.kafka.ssl.client.auth"), "required");
}

TEST_F(config_image, variables_use_properties_escapes) {
  for (const auto& [written, read] : {std::pair("a \\\n  b \\\r\n c", "a b c"),
                                      {R"(a\\b\n\u0041\ c)", "a\\b\nA c"},
                                      {"a\\\\\n#b", "a\\\n#b"},
                                      {R"(a\w)", "aw"}}) {
    set({{"KAFKA_SSL_KEY_PASSWORD", written}});
    EXPECT_EQ(setting("ssl.key.password"), read);
  }
  EXPECT_THAT(warnings(in), ElementsAre(HasSubstr("Backslash removed")));
  files["/secret"] = R"(a\b)";
  set({{"KAFKA_SSL_KEY_PASSWORD_FILE", "/secret"}});
  EXPECT_EQ(setting("ssl.key.password"), R"(a\b)");
  set({{"KAFKA_BROKER_RACK", R"(\user)"}});
  EXPECT_THAT(problems(in), HasSubstr("KAFKA_BROKER_RACK"));
  in.environment = {{"KAFKA_SSL_KEY_PASSWORD", R"(a\b)"}};
  EXPECT_EQ(setting("ssl.key.password"), R"(a\b)") << "outside the image";
}

TEST_F(config_image, does_not_start_empty_after_a_precedence_change) {
  mount("/bitnami");
  files["/bitnami/kafka/data/meta.properties"] = files["/old/meta.properties"] = "x";
  files["/mounted/server.properties"] = "log.dirs=/new";
  files["/path"] = "/old";
  const std::vector<decltype(in.environment)> cases{
      {{"KAFKA_MOUNTED_CONF_DIR", "/mounted"}},
      {{"KAFKA_MOUNTED_CONF_DIR", "/mounted"}, {"KAFKA_CFG_LOG_DIRS_FILE", "/path"}},
      {{"KAFKA_LOGS_DIRS", "/new"}, {"ALLOW_PLAINTEXT_LISTENER", "yes"}},
      {{"KAFKA_CFG_LOG_DIRS", "/old"}, {"KAFKA_LOG_DIRS", "/new"}},
      {{"KAFKA_KAFKA_LOG_DIRS", "/old"}, {"KAFKA_LOG_DIR", "/new"}}};
  for (const auto& variables : cases) {
    in.environment = variables;
    set({{"JACKDAW_CONTAINER", "1"}});
    EXPECT_THAT(problems(in), HasSubstr("Data found in an unused log directory")) << variables.back().first;
  }
}

TEST_F(config_image, relative_log_directories_keep_their_location) {
  files["usr/lib/jackdaw/start"] = "";
  in.environment = {{"JACKDAW_CONTAINER", "1"}};
  EXPECT_EQ(directory(), "/var/lib/kafka/data");
  set({{"KAFKA_LOG_DIRS", "./a,b,/c"}, {"KAFKA_METADATA_LOG_DIR", "m"}});
  mount("/b");
  EXPECT_THAT(loaded(in).log_dirs, ElementsAre("/var/lib/kafka/a", "b", "/c"));
  EXPECT_EQ(loaded(in).metadata_log_dir, "/var/lib/kafka/m");
  files["/var/lib/kafka/b/meta.properties"] = "x";
  EXPECT_EQ(loaded(in).log_dirs.at(1), "/var/lib/kafka/b");
}

TEST_F(config_image, rejects_new_broker_of_a_zookeeper_cluster) {
  set({{"KAFKA_ZOOKEEPER_CONNECT", "zookeeper:2181"}});
  for (const auto& [name, value] : {std::pair("KAFKA_BROKER_ID", "2"),
                                    {"KAFKA_BROKER_ID", "1002"},
                                    {"KAFKA_ADVERTISED_HOST_NAME", "kafka2"},
                                    {"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "3"},
                                    {"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka-02:9092"}}) {
    in.environment.emplace_back(name, value);
    EXPECT_THAT(problems(in), AllOf(HasSubstr("KAFKA_CONTROLLER_QUORUM_VOTERS="),
                                    HasSubstr("KAFKA_JACKDAW_CLUSTER_ALLOW_SINGLE_NODE=true")));
    in.overrides = {"jackdaw.cluster.allow.single.node=true"};
    EXPECT_EQ(problems(in), "");
    in.overrides.clear();
    files["./data/meta.properties"] = "x";
    EXPECT_THAT(warnings(in), Contains(HasSubstr("Starting as a single-node cluster")));
    files.erase("./data/meta.properties");
    in.environment.pop_back();
  }
  in.environment.clear();
  in.file_name = "server.properties";
  in.file_text = "zookeeper.connect=localhost:2181\nbroker.id=2";
  EXPECT_THAT(problems(in), HasSubstr("controller.quorum.voters="));
}

TEST_F(config_image, accepts_single_broker_with_zookeeper_settings) {
  set({{"KAFKA_ZOOKEEPER_CONNECT", "a:1,b:1,c:1"},
       {"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://ip-10-0-0-2:9092"},
       {"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "1"},
       {"KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR", "3"}});
  for (const char* id : {"-1", "0", "1", "42", "1001"}) {
    set({{"KAFKA_BROKER_ID", id}});
    EXPECT_EQ(problems(in), "");
  }
}

TEST_F(config_image, named_file_must_exist_and_comes_first) {
  set({{"KAFKA_CONF_FILE", bitnami_properties}});
  EXPECT_EQ(problems(in), "");
  set({{"KAFKA_CONF_FILE", "/own"}});
  files["/opt/bitnami/kafka/config/server.properties"] = "process.roles=broker,controller\nbroker.rack=other";
  EXPECT_THAT(problems(in), HasSubstr("Configuration file not found: /own"));
  files["/own"] = "process.roles=broker,controller\nbroker.rack=own";
  EXPECT_EQ(setting("broker.rack"), "own");
}

TEST_F(config_image, partial_bitnami_file_is_completed_by_other_sources) {
  set({{"KAFKA_CFG_BROKER_RACK", "variable"}, {"KAFKA_CFG_NUM_PARTITIONS", "2"}});
  files["/opt/bitnami/kafka/config/server.properties"] = "broker.rack=appended";
  EXPECT_EQ(setting("broker.rack"), "appended");
  EXPECT_EQ(setting("num.partitions"), "2");
  files[bitnami_properties] = "process.roles=broker,controller\nbroker.rack=mounted\nnum.partitions=3";
  EXPECT_EQ(setting("broker.rack"), "appended");
  EXPECT_EQ(setting("num.partitions"), "3");
  set({{"KAFKA_CFG_CONTROLLER_QUORUM_VOTERS", "1@a:1,2@b:1"}});
  EXPECT_THAT(problems(in), HasSubstr("Quorum setting would be ignored"));
}

TEST_F(config_image, upgrade_does_not_silently_change_security_or_retention) {
  files[bitnami_properties] =
      "process.roles=broker,controller\nlisteners=SSL://"
      ":1\nallow.everyone.if.no.acl.found=true\nssl.keystore.location=/bitnami/kafka/config/certs/a.jks";
  set({{"KAFKA_CFG_LOG_RETENTION_HOURS", "-1"},
       {"KAFKA_CFG_ALLOW_EVERYONE_IF_NO_ACL_FOUND", "false"},
       {"KAFKA_CFG_LOG_CLEANUP_POLICY", "delete"}});
  EXPECT_EQ(problems(in), "") << "a new node";
  files["./data/data-directories"] = "x";
  EXPECT_EQ(problems(in), "") << "its first start was killed";
  files["./data/__cluster_metadata-0/quorum-state"] = "version=0";
  EXPECT_THAT(problems(in), HasSubstr("settings need a review"));
  files.erase(bitnami_properties);
  EXPECT_EQ(problems(in), "");
  set({{"KAFKA_SUPER_USERS", R"(User:CORP\tom)"}});
  EXPECT_THAT(problems(in), HasSubstr("create the empty file ./data/.image-rules-0.2"));
  files["./data/.image-rules-0.2"] = "";
  EXPECT_EQ(problems(in), "");
}

TEST_F(config_image, variables_replace_the_quick_start_quorum_and_address) {
  in.file_name = "config/kraft/server.properties";
  in.file_text = "controller.quorum.voters=1@localhost:9093\nadvertised.listeners=PLAINTEXT://localhost:9092";
  set({{"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "a:2,b:2"},
       {"KAFKA_LISTENERS", "PLAINTEXT://a:1,CONTROLLER://a:2"}});
  EXPECT_EQ(setting("controller.quorum.voters"), "not set");
  EXPECT_EQ(loaded(in).advertised_listeners.at(0).host, "a");
}

TEST(java_options, last_jaas_file_applies) {
  EXPECT_EQ(jaas_file_in("-Djava.security.auth.login.config=/a -Djava.security.auth.login.config==file:/b -Xmx1g"),
            "/b");
}

}  // namespace
}  // namespace jackdaw
