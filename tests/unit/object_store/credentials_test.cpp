#include "credential_chain.hpp"
#include "support.hpp"

namespace jackdaw::store {
namespace {

constexpr wall_time year_2030{1893456000s};
const auto json_keys = http_response(
    200,
    R"({"AccessKeyId":"id","SecretAccessKey":"secret","Token":"token","Expiration":"2030-01-01T02:00:00.5+02:00"})");

struct chain_on_mock {
  explicit chain_on_mock(strings responses) : mock(std::move(responses)) { settings.timeout = 30s; }

  result<credentials> load(variables environment) {
    settings.environment = on_mock(mock, home, std::move(environment));
    return chain.load();
  }
  result<credentials> load_with_config(const std::string& text, variables environment = {}) {
    home.write(".aws/config", text);
    return load(std::move(environment));
  }

  scratch_directory home;
  scripted_server mock;
  s3_settings settings;
  http_pool http{settings};
  credential_chain chain{settings, http};
};

void expect_mock_keys(const result<credentials>& keys, std::optional<wall_time> expires_at = year_2030) {
  ASSERT_TRUE(keys) << keys.error().detail;
  EXPECT_EQ(*keys, (credentials{"id", "secret", "token", keys->source, expires_at}));
}

TEST(credential_chain, exchanges_the_current_web_identity_token) {
  chain_on_mock t(
      {http_response(200,
                     "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"
                     "<AccessKeyId>id</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>"
                     "<SessionToken>token</SessionToken><Expiration>2030-01-01T00:00:00Z</Expiration>"
                     "</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"),
       http_response(
           403, "<ErrorResponse><Error><Code>AccessDenied</Code><Message>rotated</Message></Error></ErrorResponse>")});
  t.home.write(".aws/credentials", "[default]\naws_access_key_id=other\naws_secret_access_key=other");
  const variables environment{{"AWS_WEB_IDENTITY_TOKEN_FILE", t.home.write("jwt", "a+b\r\n")},
                              {"AWS_ROLE_ARN", "arn:r"}};
  expect_mock_keys(t.load(environment));
  EXPECT_TRUE(t.mock.requests().at(0).ends_with(
      "RoleArn=arn%3Ar&RoleSessionName=jackdaw&Version=2011-06-15&WebIdentityToken=a%2Bb"));
  t.home.write("jwt", "rotated");
  EXPECT_THAT(error_of(t.load(environment)).detail, HasSubstr("HTTP 403 AccessDenied: [hidden]"));
  EXPECT_TRUE(t.mock.requests().at(1).ends_with("=rotated"));
}

TEST(credential_chain, reads_a_profile_as_editors_save_it) {
  chain_on_mock t({json_keys});
  t.home.write(
      ".aws/credentials",
      "\xef\xbb\xbf[ tier ] ; comment\r\n  AWS_ACCESS_KEY_ID : id # comment\r\naws_secret_access_key = \"secret\"\r\n"
      "aws_session_token\u00a0=token\r\n#aws_session_token=old\r\n[default]\r\nrole_arn=arn:r");
  expect_mock_keys(t.load({{"AWS_PROFILE", "tier"}}), std::nullopt);
  EXPECT_THAT(error_of(t.load({})).detail, HasSubstr("role_arn requires exactly one of"));
  EXPECT_THAT(error_of(t.load({{"AWS_PROFILE", "other"}})).detail, HasSubstr("[other]"));
  // A file that is being rewritten does not lead to another principal.
  t.home.write(".aws/credentials", "");
  EXPECT_FALSE(t.load({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", t.mock.url()}}));
}

std::string sts_response(const std::string& action, const std::string& key_id) {
  return http_response(200, fmt::format("<{0}Response><{0}Result><Credentials><AccessKeyId>{1}</AccessKeyId>"
                                        "<SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>"
                                        "<Expiration>2030-01-01T00:00:00Z</Expiration></Credentials></{0}Result>"
                                        "</{0}Response>",
                                        action, key_id));
}

TEST(credential_chain, assumes_the_role_of_a_profile_instead_of_using_its_keys) {
  chain_on_mock t({sts_response("AssumeRole", "id")});
  t.settings.region = "eu-west-1";
  t.home.write(".aws/credentials", "[default]\naws_access_key_id=source\naws_secret_access_key=made-up");
  EXPECT_EQ(t.load_with_config("").value().access_key_id, "source");
  expect_mock_keys(t.load_with_config("[default]\nrole_arn = arn:r\nsource_profile = default\nexternal_id = x"));
  const auto request = t.mock.requests().at(0);
  EXPECT_THAT(request, ::testing::ContainsRegex("Credential=source/[0-9]+/eu-west-1/sts/aws4_request"));
  EXPECT_TRUE(
      request.ends_with("Action=AssumeRole&ExternalId=x&RoleArn=arn%3Ar&RoleSessionName=jackdaw&Version=2011-06-15"));
  EXPECT_THAT(error_of(t.load_with_config("")).detail, HasSubstr("role_arn was removed"));
}

TEST(credential_chain, follows_a_chain_of_roles) {
  chain_on_mock t({sts_response("AssumeRoleWithWebIdentity", "first"), sts_response("AssumeRole", "id")});
  expect_mock_keys(
      t.load_with_config("[profile a]\nrole_arn=arn:a\nsource_profile=b\n[profile b]\nrole_arn=arn:b\n"
                         "web_identity_token_file=" +
                             t.home.write("jwt", "made-up"),
                         {{"AWS_PROFILE", "a"}}));
  EXPECT_THAT(t.mock.requests().at(0), HasSubstr("RoleArn=arn%3Ab&"));
  EXPECT_THAT(t.mock.requests().at(1), ::testing::AllOf(HasSubstr("Credential=first/"), HasSubstr("RoleArn=arn%3Aa&")));
}

TEST(credential_chain, assumes_a_role_with_each_credential_source) {
  const auto role = sts_response("AssumeRole", "role");
  chain_on_mock t(
      {role, json_keys, role, http_response(200, "session"), http_response(200, "broker"), json_keys, role});
  t.settings.environment_credentials = credentials{"id", "secret", "", ""};
  for (const std::string source : {"Environment", "EcsContainer", "Ec2InstanceMetadata"}) {
    const auto keys = t.load_with_config(
        "[default]\nrole_arn=arn:r\ncredential_source=" + source,
        {{"AWS_CONTAINER_CREDENTIALS_FULL_URI", t.mock.url()}, {"AWS_EC2_METADATA_DISABLED", "false"}});
    EXPECT_EQ(keys.value().access_key_id, "role");
    EXPECT_THAT(t.mock.requests().back(), HasSubstr("Credential=id/"));
  }
  EXPECT_EQ(t.mock.requests().size(), 7u);
}

TEST(credential_chain, rejects_unsupported_and_invalid_profiles) {
  chain_on_mock t({json_keys});
  for (const auto& [text, message] :
       variables{{"credential_process=x", "credential_process is not supported"},
                 {"sso_session=x", "sso_session is not supported"},
                 {"role_arn=r\nsource_profile=default\nmfa_serial=x", "mfa_serial is not supported"},
                 {"role_arn=r\nsource_profile=default", "form a cycle"},
                 {"role_arn=r\nsource_profile=b\n[b]\naws_access_key_id=x", "source_profile b does not exist"},
                 {"role_arn=r\ncredential_source=Ec2InstanceMetadata", "configured and enabled"}})
    EXPECT_THAT(error_of(t.load_with_config("[default]\n" + text, {{"AWS_PROFILE", "default"}})).detail,
                HasSubstr(message));
  EXPECT_TRUE(t.mock.requests().empty());
}

TEST(credential_chain, does_not_skip_an_unsupported_default_profile) {
  chain_on_mock t({json_keys});
  const auto keys =
      t.load_with_config("[default]\ncredential_process=x", {{"AWS_CONTAINER_CREDENTIALS_FULL_URI", t.mock.url()}});
  EXPECT_THAT(error_of(keys).detail, HasSubstr("credential_process is not supported"));
  EXPECT_TRUE(t.mock.requests().empty());
}

TEST(credential_chain, does_not_skip_a_file_in_an_unsupported_encoding) {
  chain_on_mock t({json_keys});
  t.home.write(".aws/credentials", std::string("\xff\xfe\0\0[\0\0\0", 8));
  EXPECT_THAT(error_of(t.load({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", t.mock.url()}})).detail, HasSubstr("UTF-32"));
  EXPECT_TRUE(t.mock.requests().empty());
}

TEST(credential_chain, authenticates_to_the_container_endpoint) {
  chain_on_mock t({json_keys, json_keys, http_response(200, "{}")});
  variables environment{{"AWS_CONTAINER_CREDENTIALS_FULL_URI", t.mock.url() + "/v1?a=b"},
                        {"AWS_CONTAINER_AUTHORIZATION_TOKEN", "inline"}};
  expect_mock_keys(t.load(environment));
  environment.emplace_back("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", t.home.write("token", "from-file\n"));
  expect_mock_keys(t.load(environment));
  EXPECT_THAT(t.mock.requests().at(0), HasSubstr("GET /v1?a=b "));
  EXPECT_THAT(t.mock.requests().at(0), HasSubstr("authorization: inline\r\n"));
  EXPECT_THAT(t.mock.requests().at(1), HasSubstr("authorization: from-file\r\n"));
  EXPECT_THAT(error_of(t.load(environment)).detail, HasSubstr("access key ID is missing"));
  t.home.write("token", "two\nlines");
  EXPECT_THAT(error_of(t.load(environment)).detail, HasSubstr("one line"));
}

TEST(credential_chain, uses_instance_metadata_unless_disabled) {
  chain_on_mock t({http_response(200, "session"), http_response(200, "broker\n"), json_keys});
  EXPECT_THAT(error_of(t.load({})).detail, HasSubstr("No S3 credentials found"));
  ASSERT_TRUE(t.mock.requests().empty());
  expect_mock_keys(t.load({{"AWS_EC2_METADATA_DISABLED", "false"}}));
  EXPECT_THAT(t.mock.requests().at(0), HasSubstr("PUT /latest/api/token "));
  EXPECT_THAT(t.mock.requests().at(2), HasSubstr("GET /latest/meta-data/iam/security-credentials/broker "));
  EXPECT_THAT(t.mock.requests().at(2), HasSubstr("x-aws-ec2-metadata-token: session\r\n"));
}

TEST(renewing_credentials, renews_early_and_survives_a_provider_outage) {
  result<credentials> next = credentials{"first", "s", "", "", year_2030};
  int loads = 0;
  int warnings = 0;
  renewing_credentials<credentials> cache(
      "S3",
      [&] {
        ++loads;
        return next;
      },
      [&](notice_level level, auto&) { warnings += level == notice_level::warning ? 1 : 0; });
  EXPECT_TRUE(cache.get(year_2030 - 1h));
  next = fail(errc::unreachable, "down");
  for (const auto remaining : {901s, 900s, 899s, 1s})
    EXPECT_EQ(cache.get(year_2030 - remaining).value().access_key_id, "first");
  EXPECT_EQ(loads, 3);
  EXPECT_EQ(error_of(cache.get(year_2030)).detail, "down");
  next = credentials{"second", "s", "", "", year_2030 + 1h};
  EXPECT_EQ(cache.get(year_2030 + 1s).value().access_key_id, "second");
  EXPECT_EQ(warnings, 1);
}

TEST(renewing_credentials, a_renewal_does_not_block_other_threads) {
  std::function<void()> during_load = [] {};
  renewing_credentials<credentials> cache(
      "S3",
      [&] {
        during_load();
        return credentials{"id", "s", "", "", year_2030};
      },
      ignore_notice);
  EXPECT_TRUE(cache.get(year_2030 - 1h));
  bool is_served = false;
  during_load = [&] { std::thread([&] { is_served = cache.get(year_2030 - 1min).has_value(); }).join(); };
  EXPECT_TRUE(cache.get(year_2030 - 1min));
  EXPECT_TRUE(is_served);
}

}  // namespace
}  // namespace jackdaw::store
