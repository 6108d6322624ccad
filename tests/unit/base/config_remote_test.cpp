#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/config_topic.hpp"
#include "unit/base/config_support.hpp"

namespace jackdaw {
namespace {

config_input aiven_file(const std::string& more = "") {
  return file(R"(remote.log.storage.system.enable=true
rsm.config.storage.backend.class=io.aiven.kafka.tieredstorage.storage.s3.S3Storage
rsm.config.storage.s3.bucket.name=bucket
rsm.config.key.prefix=prod/
rsm.config.storage.s3.region=north
rsm.config.storage.s3.endpoint.url=http://127.0.0.1:9
rsm.config.storage.s3.path.style.access.enabled=TRUE
rsm.config.storage.aws.access.key.id=s3cr3t-id
rsm.config.storage.aws.secret.access.key=s3cr3t
)" + more);
}

// Whether a warning, an error or a value that DescribeConfigs returns contains `text`.
bool loader_reveals(const config_input& in, std::string_view text) {
  const auto outcome = load_broker_config(in);
  if (!outcome) return outcome.error().detail.find(text) != std::string::npos;
  std::string all;
  for (const auto& warning : outcome->warnings) all += warning;
  for (const auto& [key, value] : outcome->config.settings) {
    if (!key_named(config_scope::broker, key).is_sensitive()) all += value;
  }
  return all.find(text) != std::string::npos;
}

TEST(config_remote, the_url_enables_tiered_storage_unless_it_is_explicitly_disabled) {
  EXPECT_FALSE(loaded({}).remote.is_enabled());
  auto in = file("jackdaw.remote.storage.url=file:///mnt/a@b\n");
  EXPECT_EQ(loaded(in).remote.url, "file:///mnt/a@b");
  EXPECT_TRUE(setting<bool>(loaded(in), "remote.log.storage.system.enable"));
  in.overrides = {"remote.log.storage.system.enable=false"};
  EXPECT_FALSE(loaded(in).remote.is_enabled());
  EXPECT_TRUE(loader_reveals(in, "Tiered storage is disabled"));
}

TEST(config_remote, translates_aiven_settings) {
  const auto c = loaded(aiven_file()).remote;
  EXPECT_EQ(c.url, "s3://bucket/prod/");
  EXPECT_EQ(c.endpoint, "http://127.0.0.1:9");
  EXPECT_EQ(c.region, "north");
  EXPECT_EQ(c.path_style, "true");
  EXPECT_EQ(c.access_key_id, "s3cr3t-id");
  EXPECT_EQ(c.secret_access_key, "s3cr3t");
  EXPECT_TRUE(c.is_from_plugin_settings);
  EXPECT_TRUE(warnings(aiven_file()).empty());
  EXPECT_EQ(loaded(aiven_file("jackdaw.remote.storage.region=south")).remote.region, "south");
  EXPECT_EQ(loaded(aiven_file("rsm.config.fetch.chunk.cache.size=-1")).remote.cache_bytes,
            remote_storage_config{}.cache_bytes);
  EXPECT_EQ(loaded(aiven_file("remote.log.storage.manager.impl.prefix=x.\nx.storage.s3.bucket.name=b")).remote.url,
            "s3://b/");
  EXPECT_FALSE(loaded(file("rsm.config.storage.s3.bucket.name=bucket")).remote.is_enabled());
}

TEST(config_remote, translates_only_the_settings_of_the_selected_backend) {
  const auto azure_input = aiven_file(R"(rsm.config.storage.backend.class=a.azure.AzureBlobStorage
rsm.config.storage.azure.container.name=container
rsm.config.storage.azure.account.name=account
rsm.config.storage.azure.account.key=s3cr3t-key
rsm.config.storage.azure.sas.token=sig=s3cr3t
rsm.config.storage.azure.connection.string=AccountKey=s3cr3t)");
  const auto azure = loaded(azure_input).remote;
  EXPECT_EQ(azure.url, "azblob://container/prod/");
  EXPECT_EQ(azure.azure_account_name, "account");
  EXPECT_EQ(azure.azure_account_key, "s3cr3t-key");
  EXPECT_EQ(azure.azure_sas_token, "sig=s3cr3t");
  EXPECT_EQ(azure.azure_connection_string, "AccountKey=s3cr3t");
  EXPECT_EQ(azure.endpoint, "");
  EXPECT_FALSE(loader_reveals(azure_input, "s3cr3t"));
  const auto google_input = aiven_file(R"(rsm.config.storage.backend.class=a.gcs.GcsStorage
rsm.config.storage.gcs.bucket.name=other
rsm.config.storage.gcs.endpoint.url=http://127.0.0.1:10
rsm.config.storage.gcs.credentials.json={"private_key":"s3cr3t"}
rsm.config.storage.gcs.credentials.path=/key.json)");
  const auto google = loaded(google_input).remote;
  EXPECT_EQ(google.url, "gs://other/prod/");
  EXPECT_EQ(google.endpoint, "http://127.0.0.1:10");
  EXPECT_EQ(google.gcs_credentials_json, R"({"private_key":"s3cr3t"})");
  EXPECT_EQ(google.gcs_credentials_path, "/key.json");
  EXPECT_EQ(google.access_key_id, "");
  EXPECT_FALSE(loader_reveals(google_input, "s3cr3t"));
}

TEST(config_remote, unsupported_plugin_settings_fail_startup) {
  EXPECT_TRUE(problems(file("remote.log.storage.system.enable=true")).contains("Cannot enable tiered storage"));
  for (const char* line :
       {"encryption.enabled=True", "storage.s3.sse.kms.key.id=k", "storage.backend.class=a.GcsStorage"}) {
    auto in = aiven_file(std::string("jackdaw.config.strict=true\nrsm.config.") + line);
    EXPECT_TRUE(problems(in).contains("Cannot enable tiered storage")) << line;
    in.overrides = {"jackdaw.remote.storage.url=s3://bucket"};
    EXPECT_NE(problems(in), "") << line;
  }
  EXPECT_TRUE(loaded(aiven_file("rsm.config.encryption.enabled=false")).remote.is_enabled());
}

TEST(config_remote, never_reveals_secrets) {
  for (const char* line :
       {"jackdaw.remote.storage.session.token=s3cr3t", "jackdaw.remote.storage.url=s3://id:s3cr3t/x@bucket",
        "jackdaw.remote.storage.endpoint=http://127.0.0.1:9?token=s3cr3t",
        "rsm.config.storage.s3.endpoint.url=http://id:s3cr3t@127.0.0.1:9",
        "rsm.config.storage.azure.account.key=s3cr3t"}) {
    auto in = aiven_file(line);
    EXPECT_FALSE(loader_reveals(in, "s3cr3t")) << line;
    in.overrides = {"remote.log.storage.system.enable=false"};
    EXPECT_FALSE(loader_reveals(in, "s3cr3t")) << line;
  }
}

TEST(config_remote, own_credentials_replace_every_kind_of_the_plugins) {
  auto in = aiven_file(R"(jackdaw.remote.storage.url=azblob://container
rsm.config.storage.backend.class=a.azure.AzureBlobStorage
rsm.config.storage.azure.account.name=old
rsm.config.storage.azure.endpoint.url=http://127.0.0.1:10
rsm.config.storage.azure.connection.string=AccountKey=s3cr3t)");
  in.overrides = {"jackdaw.remote.storage.azure.account.key=own"};
  EXPECT_EQ(loaded(in).remote.azure_connection_string, "");
  EXPECT_EQ(loaded(in).remote.azure_account_name, "old");
  in.overrides = {"jackdaw.remote.storage.azure.account.name=new"};
  EXPECT_EQ(loaded(in).remote.azure_connection_string + loaded(in).remote.endpoint, "");
  in.overrides = {"jackdaw.remote.storage.azure.connection.string=AccountKey=own"};
  EXPECT_EQ(loaded(in).remote.azure_account_name + loaded(in).remote.endpoint, "");
  in = aiven_file(R"(rsm.config.storage.backend.class=a.gcs.GcsStorage
rsm.config.storage.gcs.bucket.name=other
rsm.config.storage.gcs.credentials.json={}
jackdaw.remote.storage.gcs.credentials.path=/key.json)");
  EXPECT_EQ(loaded(in).remote.gcs_credentials_json, "");
}

TEST(config_remote, reads_container_variables) {
  config_input in;
  in.environment = {{"JACKDAW_CONTAINER", "1"},
                    {"KAFKA_JACKDAW_REMOTE_STORAGE_URL", "s3://bucket"},
                    {"KAFKA_JACKDAW_REMOTE_STORAGE_CA_FILE", "/ca.pem"},
                    {"KAFKA_RSM_CONFIG_STORAGE_S3_REGION", "north"}};
  const auto c = loaded(in).remote;
  EXPECT_EQ(c.url, "s3://bucket");
  EXPECT_EQ(c.ca_file, "/ca.pem");
  EXPECT_EQ(c.region, "north");
}

TEST(config_remote, a_file_cannot_allow_the_deletion_of_inherited_objects) {
  EXPECT_NE(problems(file("jackdaw.remote.storage.delete.inherited=true")), "");
  const config_map dynamic{{"jackdaw.remote.storage.delete.inherited", "true"}};
  EXPECT_TRUE(effective_dynamic_config({.dynamic_default = &dynamic}).remote.delete_inherited);
}

TEST(config_remote, topics_inherit_broker_defaults) {
  const config_map broker{
      {"log.local.retention.ms", "5"}, {"log.retention.bytes", "6"}, {"jackdaw.log.remote.max.local.only.ms", "7"}};
  const auto c = effective_topic_config({.dynamic_default = &broker});
  EXPECT_EQ(c.effective_local_retention_ms(), 5);
  EXPECT_EQ(c.effective_local_retention_bytes(), 6);
  EXPECT_EQ(c.remote_max_local_only_ms, 7);
}

}  // namespace
}  // namespace jackdaw
