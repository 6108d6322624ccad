#include "credential_chain.hpp"
#include "s3_errors.hpp"
#include "support.hpp"

namespace jackdaw::store {
namespace {

// These tests only compute addresses. None of them opens a connection.
std::string address_for(const std::string& url, const variables& environment) {
  const auto settings = resolve_s3_settings(config_with_url(url), environment);
  if (!settings) return settings.error().detail;
  const auto address = bucket_address(*settings, settings->region);
  return authority_of(address) + address.path + '/' + settings->prefix;
}

TEST(s3_settings, selects_the_host_and_the_addressing_style) {
  EXPECT_EQ(address_for("s3://b/p/q//", {}), "b.s3.us-east-1.amazonaws.com/p/q/");
  EXPECT_EQ(address_for("s3://b.c", {{"AWS_DEFAULT_REGION", "cn-north-1"}}), "s3.cn-north-1.amazonaws.com.cn/b.c/");
  EXPECT_EQ(
      address_for("s3://b", {{"AWS_ENDPOINT_URL", "http://localhost"}, {"AWS_ENDPOINT_URL_S3", "http://[::1]:9/s3/"}}),
      "[::1]:9/s3/b/");
}

TEST(s3_settings, selects_the_partition_and_the_endpoint_variant) {
  EXPECT_EQ(address_for("s3://b", {{"AWS_REGION", "us-isob-east-1"}}), "b.s3.us-isob-east-1.sc2s.sgov.gov/");
  EXPECT_EQ(address_for("s3://b", {{"AWS_USE_FIPS_ENDPOINT", "True"}, {"AWS_USE_DUALSTACK_ENDPOINT", "true"}}),
            "b.s3-fips.dualstack.us-east-1.amazonaws.com/");
  EXPECT_EQ(address_for("s3://t:b", {{"AWS_USE_FIPS_ENDPOINT", "true"}, {"AWS_ENDPOINT_URL", "http://localhost"}}),
            "localhost/t%3Ab/");
  EXPECT_THAT(address_for("s3://t:b", {}), HasSubstr("a Ceph server"));
  EXPECT_THAT(address_for("s3://b", {{"AWS_USE_FIPS_ENDPOINT", "true"}, {"AWS_REGION", "cn-north-1"}}),
              HasSubstr("outside China"));
  auto config = config_with_url("s3://b");
  config.fips_endpoint = "false";
  EXPECT_FALSE(resolve_s3_settings(config, {{"AWS_USE_FIPS_ENDPOINT", "true"}}).value().variant.is_fips);
  EXPECT_EQ(sts_endpoint("us-east-2", {true, false}).host, "sts-fips.us-east-2.amazonaws.com");
  EXPECT_EQ(sts_endpoint("us-gov-west-1", {true, false}).host, "sts.us-gov-west-1.amazonaws.com");
  EXPECT_EQ(sts_endpoint("us-gov-west-1", {true, true}).host, "sts-fips.us-gov-west-1.api.aws");
  EXPECT_EQ(sts_endpoint("eusc-de-east-1", {false, true}).host, "sts.eusc-de-east-1.api.amazonwebservices.eu");
}

TEST(s3_errors, server_text_becomes_one_ascii_line) { EXPECT_EQ(redact("x\xffy\nkey.", {"key"}), "x y [hidden]"); }

TEST(s3_settings, names_the_invalid_setting) {
  for (const auto* url : {"s3://", "s3:///p", "s3://localhost:9000/b", "s3://b/../p", "s3://b//p", "s3://b--x-s3"})
    EXPECT_THAT(address_for(url, {}), HasSubstr("Invalid value for jackdaw.remote.storage.url")) << url;
  for (const auto& [name, value] : variables{{"AWS_ENDPOINT_URL", "localhost:9000"},
                                             {"AWS_ENDPOINT_URL", "http://a:b@localhost"},
                                             {"AWS_REGION", "eu/west"},
                                             {"HTTPS_PROXY", "socks5://localhost:1"},
                                             {"AWS_ACCESS_KEY_ID", "without-a-secret"}}) {
    const auto message = address_for("s3://b", {{name, value}});
    EXPECT_THAT(message, HasSubstr(name));
    EXPECT_EQ(message.find(value), std::string::npos);
  }
  for (const auto* url : {"/var/tier", "file://relative", "file:///", "ftp://b"})
    EXPECT_FALSE(open_store(config_with_url(url), {}, ignore_notice)) << url;
}

TEST(s3_settings, no_proxy_matches_whole_labels) {
  const auto is_proxied = [](const char* list) {
    const auto settings =
        resolve_s3_settings(config_with_url("s3://b"), {{"HTTPS_PROXY", "localhost:1"}, {"NO_PROXY", list}});
    return settings.value().proxy.address_for({true, "s3.store.test", "443"}).has_value();
  };
  for (const auto* list : {"*", "a, .Store.test", "*.test", "s3.store.test:443"})
    EXPECT_FALSE(is_proxied(list)) << list;
  for (const auto* list : {"", ",", "ore.test", "store.test:80"}) EXPECT_TRUE(is_proxied(list)) << list;
}

TEST(s3_settings, a_remote_container_endpoint_requires_https) {
  EXPECT_TRUE(container_endpoint({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "https://keys.test/"}}));
  EXPECT_FALSE(container_endpoint({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.keys.test/"}}));
}

TEST(s3_retries, back_off_and_stop) {
  EXPECT_LT(retry_backoff(errc::io, 1, 30s, 0), retry_backoff(errc::io, 2, 30s, 0));
  EXPECT_LT(retry_backoff(errc::io, 2, 30s, 0), retry_backoff(errc::busy, 2, 30s, 0));
  EXPECT_TRUE(retry_backoff(errc::timed_out, 1, -1s, 0));
  EXPECT_FALSE(retry_backoff(errc::timed_out, 2, -1s, 0));
  EXPECT_FALSE(retry_backoff(errc::io, 6, 30s, 0));
  for (const int status : {408, 429, 500, 502, 503, 504}) EXPECT_TRUE(is_transient(error_code_of({status}))) << status;
  for (const int status : {301, 400, 403, 404, 501, 507}) EXPECT_FALSE(is_transient(error_code_of({status}))) << status;
}

}  // namespace
}  // namespace jackdaw::store
