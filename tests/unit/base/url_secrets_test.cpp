#include "jackdaw/base/url_secrets.hpp"

#include <gtest/gtest.h>

namespace jackdaw {
namespace {

TEST(url_secrets, hides_user_information_and_secret_parameters) {
  EXPECT_EQ(hide_url_secrets("https://app:p@ss/w@idp/keys"), "https://***@idp/keys");
  EXPECT_EQ(hide_url_secrets("https://token@idp/keys"), "https://***@idp/keys");
  EXPECT_EQ(hide_url_secrets("https://idp/t?appid=1&client_secret=s&API_KEY=k"),
            "https://idp/t?appid=1&client_secret=***&API_KEY=***");
  EXPECT_EQ(hide_url_secrets_in_setting("sasl.oauthbearer.jwks.endpoint.url", "app:pass@idp/keys"), "***@idp/keys");
}

TEST(url_secrets, keeps_values_without_credentials) {
  for (const char* value : {"1@a:9093,2@b:9093", "PLAINTEXT://:9092", "file:///run/a@b", "https://idp/jwk/app@corp"})
    EXPECT_EQ(hide_url_secrets_in_setting("key", value), value);
}

}  // namespace
}  // namespace jackdaw
