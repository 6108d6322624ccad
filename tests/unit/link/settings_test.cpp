// A link's settings keep its credentials to itself.
#include "jackdaw/link/settings.hpp"

#include <gtest/gtest.h>

namespace jackdaw::link::settings_test {
namespace {

metadata::config_map with_password() {
  return {{"bootstrap.servers", "a:9092"}, {"security.protocol", "SASL_PLAINTEXT"},
          {"sasl.mechanism", "PLAIN"},     {"sasl.username", "link"},
          {"sasl.password", "secret"},     {"topics", "orders.*"}};
}

TEST(link_settings, stored_credentials_never_go_to_a_new_address) {
  const metadata::config_map moved{{"bootstrap.servers", "b:9092"}, {"topics", "orders.*"}};
  EXPECT_EQ(changed_settings(with_password(), {{"bootstrap.servers", "b:9092"}}), moved);
  EXPECT_EQ(changed_settings(with_password(), {{"topics", std::nullopt}}).at("sasl.password"), "secret");
}

TEST(link_settings, cannot_name_a_file) {
  auto stored = with_password();
  ASSERT_TRUE(parse_settings(stored));
  stored["ssl.keystore.location"] = "broker.p12";
  EXPECT_EQ(parse_settings(stored).error().detail, "Unknown link setting \"ssl.keystore.location\"");
}

TEST(link_settings, secrets_and_unknown_keys_are_hidden) {
  for (const auto name : {key::sasl_password, key::keystore, key::registry_user_info, std::string_view("new")})
    EXPECT_TRUE(is_secret(name)) << name;
  EXPECT_FALSE(is_secret(key::bootstrap_servers));
}

TEST(link_settings, aws_keys_and_bearer_tokens_never_go_to_a_new_address) {
  auto stored = with_password();
  stored["sasl.mechanism"] = "AWS_MSK_IAM";
  EXPECT_FALSE(parse_settings(stored)) << "the region is missing";
  for (const auto name : {key::aws_region, key::aws_session_token, key::registry_token, key::registry_client_secret})
    stored.emplace(name, "made-up");
  EXPECT_TRUE(parse_settings(stored));
  const metadata::config_map moved{
      {"bootstrap.servers", "b:9092"}, {"schema.registry.url", "http://b"}, {"topics", "orders.*"}};
  EXPECT_EQ(changed_settings(stored, {{"bootstrap.servers", "b:9092"}, {"schema.registry.url", "http://b"}}), moved);
}

TEST(link_settings, gssapi_requires_its_own_secret_keytab) {
  auto stored = with_password();
  stored["sasl.mechanism"] = "GSSAPI";
  stored["sasl.kerberos.service.name"] = "kafka";
  EXPECT_FALSE(parse_settings(stored));
  stored["sasl.kerberos.keytab.content"] = "/etc/krb5.keytab";
  EXPECT_FALSE(parse_settings(stored));
  stored["sasl.kerberos.keytab.content"] = "\x05\x02";
  EXPECT_TRUE(parse_settings(stored));
  EXPECT_TRUE(is_secret(key::keytab));
}

TEST(link_settings, rejects_separators_in_extensions_and_tokens) {
  for (const auto& [name, value] :
       {std::pair(key::oauth_extensions, "a=b\001c=d"), std::pair(key::oauth_extensions, "auth=b"),
        std::pair(key::registry_token, "a\r\nb")}) {
    auto stored = with_password();
    stored.emplace(name, value);
    EXPECT_FALSE(parse_settings(stored)) << value;
  }
}

TEST(link_settings, patterns_match_whole_names) {
  const auto parsed = parse_settings(with_password());
  EXPECT_TRUE(parsed->topics.matches("orders.eu"));
  EXPECT_FALSE(parsed->topics.matches("old-orders"));
  EXPECT_TRUE(parsed->groups.matches("anything"));
}

}  // namespace
}  // namespace jackdaw::link::settings_test
