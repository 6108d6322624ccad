#include "jackdaw/migration/settings_check.hpp"

#include <gmock/gmock.h>

#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/migration/cluster_check.hpp"

namespace jackdaw::migration::settings_tests {
namespace {

using metadata::config_resource;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* sasl_listener =
    "listeners=SASL_SSL://:9092\nsasl.enabled.mechanisms=PLAIN\nsasl.mechanism.inter.broker.protocol=PLAIN\n";

config_input input_with(const std::string& lines) {
  return {"server.properties", "log.dirs=/data\nlog.retention.hours=72\n" + lines, {}, {}};
}

broker_config config_with(const std::string& lines) { return load_broker_config(input_with(lines)).value().config; }

std::string codes(const findings& found, severity level = severity::blocker) {
  std::string text;
  for (const auto& f : found) {
    if (f.level == level) text += (text.empty() ? "" : " ") + f.code;
  }
  return text;
}

std::string text_of(const findings& found) {
  std::string text;
  for (const auto& f : found) text += describe_finding(f) + '\n';
  return text;
}

findings check_records(const std::string& lines, const std::vector<metadata::record>& records) {
  metadata::image_builder builder(metadata::image::empty());
  for (const auto& r : records) EXPECT_TRUE(builder.apply(r).has_value());
  return check_dynamic_settings(config_with(lines), *builder.finish({}).after);
}

running_cluster healthy_cluster() {
  running_cluster cluster;
  cluster.features = {{"metadata.version", 30}, {"future.version", 0}};
  auto& node = cluster.nodes[broker_id{1}];
  node.static_values = {{"log.dirs", "/data"}, {"log.retention.hours", "72"}, {"super.users", std::nullopt}};
  node.directories = {{"/data", false, std::int64_t{1} << 40U, false}};
  return cluster;
}

TEST(settings_check, blocks_static_settings_whose_loss_is_unsafe) {
  const std::pair<const char*, const char*> cases[] = {
      {"num.io.threads=16\ncreate.topic.policy.class.name= ", ""},
      {"principal.builder.class=org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder ", ""},
      {"principal.builder.class=com.example.DefaultKafkaPrincipalBuilder", "security_plugin"},
      {"listener.name.sasl_ssl.principal.builder.class=org.apache.kafka.common.security.Own", "security_plugin"},
      {"listener.name.sasl_ssl.plain.sasl.server.callback.handler.class=a.Ldap", "security_plugin"},
      {"alter.config.policy.class.name=a.B\nssl.engine.factory.class=a.C", "security_plugin security_plugin"},
      {"listener.name.sasl_ssl.sasl.enabled.mechanisms=PLAIN,GSSAPI\nsasl.mechanism.inter.broker.protocol=GSSAPI", ""},
      {"listener.name.sasl_ssl.sasl.enabled.mechanisms=PLAIN,NTLM", "sasl_mechanism"},
      {"listeners=PLAINTEXT://:9092\nsasl.enabled.mechanisms=GSSAPI", ""},
      {"sasl.mechanism.inter.broker.protocol=OAUTHBEARER", "sasl_mechanism"},
      {"zookeeper.connect=localhost:2181", "zookeeper_mode"},
      {"zookeeper.connect=localhost:2181\nprocess.roles=broker,controller", ""},
      {"zookeeper.metadata.migration.enable=True\nprocess.roles=broker,controller", "zookeeper_mode"},
      {"delegation.token.master.key=x", "renamed_setting"},
      {"log.retention.ms=-2", "invalid_setting"},
      {"log.retention.ms=-1", ""},
      {"security.providers=a.B\njackdaw.import.kafka.ignore.settings=security.providers", ""}};
  for (const auto& [lines, expected] : cases)
    EXPECT_EQ(codes(check_static_settings(config_with(std::string(sasl_listener) + lines))), expected) << lines;
}

TEST(settings_check, reports_defaults_that_differ_from_kafkas) {
  const auto found = check_static_settings(load_broker_config({}).value().config);
  EXPECT_EQ(codes(found), "default_log_dirs");
  EXPECT_EQ(codes(found, severity::warning), "default_retention http_listeners");
}

TEST(settings_check, lists_every_startup_error) {
  findings found;
  EXPECT_TRUE(load_kafka_settings(input_with("authorizer.class.name=a.B"), found).has_value());
  EXPECT_FALSE(
      load_kafka_settings(input_with("num.partitions=x\njackdaw.import.kafka.skip.nodes=a"), found).has_value());
  EXPECT_EQ(codes(found), "custom_authorizer invalid_configuration invalid_configuration");
  EXPECT_EQ(codes(check_authentication(config_with(sasl_listener), {})), "authentication_settings");
}

TEST(settings_check, checks_kerberos_between_nodes) {
  const std::string broker =
      "process.roles=broker\nnode.id=4\nlisteners=SASL_PLAINTEXT://b4:9092\ninter.broker.listener.name=SASL_PLAINTEXT\n"
      "listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT\n"
      "controller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@c1:9093,2@c2:9093\n";
  const auto config = config_with(broker);
  const auto jaas_with = [](const std::string& principal) {
    const security::jaas_module keytab{"Krb5LoginModule", {{"useKeyTab", "true"}, {"principal", principal}}};
    return security::jaas_entries{{"KafkaServer", {keytab}}};
  };
  EXPECT_EQ(codes(check_authentication(config, jaas_with("*"))), "authentication_settings authentication_settings");
  EXPECT_EQ(codes(check_authentication(config, jaas_with("kafka/b4"))), "");

  std::string requested;
  const auto kdc = [&requested](const security::kerberos_login& login, const std::string& host) -> result<void> {
    requested += login.service_name + '/' + host + ' ';
    if (host == "c2") return fail(errc::invalid_argument, "not found in Kerberos database");
    return {};
  };
  EXPECT_EQ(codes(check_node_tickets(config, jaas_with("kafka/b4"), kdc)), "kerberos");
  EXPECT_EQ(requested, "kafka/b4 kafka/c1 kafka/c2 ");
}

TEST(settings_check, prints_no_secret) {
  const auto text = text_of(check_static_settings(config_with(
      "ldap.password=S3cret\nsasl.oauthbearer.client.credentials.client.secret=S3cret\nS3cret\neyJ.S3cret.x\n")));
  EXPECT_THAT(text, HasSubstr("ldap.password"));
  EXPECT_THAT(text, Not(HasSubstr("S3cret")));
}

TEST(settings_check, blocks_dynamic_settings_that_would_not_apply) {
  const std::tuple<const char*, const char*, const char*, const char*> cases[] = {
      {"1", "listener.name.sasl_ssl.plain.sasl.jaas.config", "S3cret", "dynamic_setting"},
      {"1", "listeners", "SSL://:9092", "dynamic_setting"},
      {"1", "listeners", "SASL_SSL://:9092", ""},
      {"2", "listeners", "SSL://:9092", ""},
      {"1", "listener.name.sasl_ssl.ssl.key.password", "S3cret", ""},
      {"1", "listener.name.sasl_ssl.ssl.key.password", "${file:/a:S3cret}", "dynamic_setting"},
      {"1", "listener.name.sasl_ssl.ssl.client.auth", "always", "invalid_setting"},
      {"", "principal.builder.class", "a.B", "security_plugin"},
      {"", "log.retention.hours", "1", "dynamic_setting"},
      {"", "log.cleanup.policy", "Compact", "invalid_setting"}};
  for (const auto& [broker, key, value, expected] : cases) {
    const auto found =
        check_records(sasl_listener, {metadata::config_changed{config_resource::broker, broker, key, value}});
    EXPECT_EQ(codes(found), expected) << key << '=' << value;
    EXPECT_THAT(text_of(found), Not(HasSubstr("S3cret")));
  }
}

TEST(settings_check, blocks_listeners_that_are_weaker_than_kafkas) {
  metadata::broker_registered registration;
  registration.id = broker_id{1};
  registration.epoch = broker_epoch{1};
  registration.endpoints = {{"CLIENT", "localhost", 9092, static_cast<std::int16_t>(security_protocol::sasl_ssl)}};
  EXPECT_EQ(codes(check_records(sasl_listener, {registration})), "");
  EXPECT_EQ(codes(check_records("listeners=SSL://:9092", {registration})), "weaker_listener");
}

TEST(settings_check, export_keeps_tokens_verified) {
  const auto oauth = std::string(sasl_listener) +
                     "sasl.enabled.mechanisms=OAUTHBEARER\nsasl.oauthbearer.jwks.endpoint.url=file:///keys\n";
  const std::string handler = "sasl.server.callback.handler.class=OAuthBearerValidatorCallbackHandler";
  EXPECT_EQ(codes(check_export_settings(config_with(oauth + handler))), "unsigned_tokens");
  EXPECT_EQ(codes(check_export_settings(config_with(oauth + "listener.name.sasl_ssl.oauthbearer." + handler))), "");
  const auto found =
      check_export_settings(config_with("jackdaw.controllers.tls=used\njackdaw.console.session.secret=S3cret"));
  EXPECT_EQ(codes(found), "controllers_tls");
  EXPECT_THAT(text_of(found), Not(HasSubstr("S3cret")));
}

TEST(cluster_check, rejects_unsupported_versions) {
  auto cluster = healthy_cluster();
  EXPECT_EQ(codes(check_running_cluster(cluster, {})), "");
  cluster.features = {{"metadata.version", 4}, {"future.version", 1}};
  cluster.has_cidr_acls = true;
  EXPECT_EQ(codes(check_running_cluster(cluster, {})), "unsupported_feature metadata_version acl_host");
  cluster.features.clear();
  EXPECT_EQ(codes(check_running_cluster(cluster, {})), "zookeeper_mode");
}

TEST(cluster_check, reports_all_obstacles_and_merges_equal_ones) {
  auto cluster = healthy_cluster();
  cluster.nodes[broker_id{1}].directories = {{"/a", false, 1000, false}, {"/b", true, -1, false}};
  cluster.nodes[broker_id{2}].is_offline = true;
  for (int i = 0; i < 100; ++i)
    cluster.topics[std::to_string(i)] = {{{"remote.storage.enable", "true"}}, true, true, true};
  const auto found = check_running_cluster(cluster, {});
  EXPECT_EQ(codes(found), "disk_space offline_directory offline_partitions remote_segments offline_node");
  EXPECT_THAT(codes(found, severity::warning), HasSubstr("hanging_transactions"));
  EXPECT_THAT(text_of(found), HasSubstr("and 97 more"));
  EXPECT_THAT(codes(check_running_cluster(cluster, {"jackdaw.import.kafka.skip.nodes=2"})),
              Not(HasSubstr("offline_node")));
}

TEST(cluster_check, compares_the_file_with_the_running_settings) {
  auto cluster = healthy_cluster();
  auto& file = cluster.nodes[broker_id{1}].file;
  file = config_with("super.users=User:a\nunclean.leader.election.enable=FALSE");
  EXPECT_EQ(codes(check_running_cluster(cluster, {})), "");
  file = config_with("super.users=User:a\nnum.partitions=2\nunclean.leader.election.enable=true");
  EXPECT_EQ(codes(check_running_cluster(cluster, {}), severity::warning),
            "http_listeners hidden_settings changed_setting unclean_election");
  file = config_with("log.retention.ms=1000");
  EXPECT_EQ(codes(check_running_cluster(cluster, {})), "changed_setting changed_setting");
}

}  // namespace
}  // namespace jackdaw::migration::settings_tests
