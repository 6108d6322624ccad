// Compares Strimzi's options with the results that its own validator gave for the same tokens.
#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <fstream>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "jackdaw/security/oidc.hpp"
#include "login/claim_filter.hpp"
#include "support/source_path.hpp"

namespace jackdaw::security {
namespace {

struct strimzi_row {
  std::string results;
  std::string text;
  std::vector<std::string> claims;
};

std::vector<strimzi_row> strimzi_table(const std::string& name) {
  std::ifstream table(jackdaw::testing::source_path("tests/golden/strimzi/" + name));
  std::vector<strimzi_row> rows;
  std::vector<std::string> claims;
  for (std::string line; std::getline(table, line);) {
    if (line.empty()) {
      claims.clear();
    } else if (line.starts_with('{')) {
      claims.push_back(R"({"sub":"ann","exp":4000000000)" + std::string(line == "{}" ? "" : ",") + line.substr(1));
    } else if (!line.starts_with('#')) {
      rows.push_back({line.substr(0, line.find(' ')), line.substr(line.find(' ') + 1), claims});
    }
  }
  EXPECT_FALSE(rows.empty()) << name;
  return rows;
}

char filter_result(const result<claim_filter>& filter, const std::string& claims) {
  if (!filter) return '!';
  return filter->accepts(boost::json::parse(claims).as_object()) ? '+' : '-';
}

std::string unsigned_token_of(const std::string& claims) {
  auto token = to_base64(R"({"alg":"none"})") + '.' + to_base64(claims) + '.';
  std::erase(token, '=');
  for (char& c : token) c = c == '+' ? '-' : c == '/' ? '_' : c;
  return token;
}

auto strimzi_policies(const std::string& options, const std::string& kafka_issuer = {}) {
  config_input input;
  input.overrides = {"listeners=PLAINTEXT://:1,SASL_PLAINTEXT://:2", "sasl.enabled.mechanisms=OAUTHBEARER",
                     "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config=OAuthBearerLoginModule required "
                     "oauth.jwks.endpoint.uri=\"file:///keys\" " +
                         options + ';'};
  if (!kafka_issuer.empty()) input.overrides.push_back("sasl.oauthbearer.expected.issuer=" + kafka_issuer);
  return login_policies(load_broker_config(input).value().config, {});
}

TEST(strimzi, claim_filters) {
  for (const auto& row : strimzi_table("filters.txt")) {
    const auto filter = claim_filter::parse(row.text);
    std::string results;
    for (const auto& claims : row.claims) results += filter_result(filter, claims);
    EXPECT_EQ(results, row.results) << row.text;
  }
}

TEST(strimzi, unsupported_filters_fail_startup) {
  for (const auto& row : strimzi_table("unsupported.txt")) EXPECT_FALSE(claim_filter::parse(row.text)) << row.text;
}

TEST(strimzi, quirks_fail_startup) {
  for (const auto& row : strimzi_table("quirks.txt")) {
    const auto filter = claim_filter::parse(row.text);
    ASSERT_FALSE(filter) << row.text;
    EXPECT_TRUE(filter.error().detail.starts_with("ambiguous filter: Strimzi ")) << row.text;
    EXPECT_TRUE(claim_filter::parse(row.text, claim_filter::dialect::strict)) << row.text;
  }
  const auto policies = strimzi_policies(R"(oauth.check.issuer="false" oauth.custom.claim.check="!@.a == 1")");
  ASSERT_FALSE(policies);
  EXPECT_NE(policies.error().detail.find("can accept more tokens"), std::string::npos);
}

TEST(strimzi, an_absent_claim_does_not_satisfy_an_inherited_negation) {
  const auto negation = std::make_shared<const claim_filter>(claim_filter::parse("!(@.a == 1)").value());
  const auto inherited = make_oidc_claim_check("", {negation}).value().filter;
  EXPECT_TRUE(inherited->accepts(boost::json::parse(R"({"a":2})").as_object()));
  for (const char* claims : {"{}", R"({"a":1})"})
    EXPECT_FALSE(inherited->accepts(boost::json::parse(claims).as_object())) << claims;
}

TEST(strimzi, a_path_that_accepts_false_has_a_warning) {
  for (const char* text : {"@.ok", "@.a == 1 && ( @.ok )", "!(!@.ok)", "!@.a && @.ok"})
    EXPECT_NE(claim_filter::parse(text).value().warning().find("write @.ok == true"), std::string::npos) << text;
  for (const char* text : {"@.ok == true", "@.ok != null", "!@.ok", "!(@.a || @.ok)"})
    EXPECT_EQ(claim_filter::parse(text).value().warning(), "") << text;
  const auto policies = strimzi_policies(R"(oauth.check.issuer="false" oauth.custom.claim.check="@.ok")");
  ASSERT_TRUE(policies);
  EXPECT_TRUE(policies->at(1).tokens.option_warnings.back().starts_with(R"(oauth.custom.claim.check="@.ok": as in)"));
}

TEST(strimzi, an_unusable_issuer_fails_startup_even_if_it_is_optional) {
  for (const std::string value : {"", "other"}) {
    const auto option = " oauth.valid.issuer.uri=\"" + value + '"';
    EXPECT_FALSE(strimzi_policies(option, "i")) << value;
    EXPECT_FALSE(strimzi_policies(R"(oauth.check.issuer="false")" + option, "i")) << value;
  }
}

TEST(strimzi, issuer_audience_and_token_type) {
  for (const auto& row : strimzi_table("options.txt")) {
    const auto policies = strimzi_policies(row.text);
    std::string results(row.claims.size(), '!');
    if (policies) {
      auto rules = policies->at(1).tokens;
      rules.keys_url.clear();  // accepts unsigned tokens
      for (std::size_t i = 0; i < results.size(); ++i)
        results[i] = verify_token(unsigned_token_of(row.claims[i]), rules, timestamp_ms{1}) ? '+' : '-';
    }
    EXPECT_EQ(results, row.results) << row.text;
  }
}

TEST(strimzi, the_filter_of_the_console_keeps_its_own_rules) {
  const auto claims = boost::json::parse(R"({"g":["a"],"off":false,"n":1})").as_object();
  const auto accepts = [&claims](const char* text) {
    return make_oidc_claim_check(text, {}).value().filter->accepts(claims);
  };
  for (const char* text : {"'a' nin @.none", "'a' in @.none || 'a' in @.g", "!@.n == 2", "@.n >= 1"})
    EXPECT_TRUE(accepts(text)) << text;
  for (const char* text : {"@.off", "@.g != 'a'", "@.n == '1'", "!(@.none =~ /a/)", "!(@.none < 1)"})
    EXPECT_FALSE(accepts(text)) << text;
}

}  // namespace
}  // namespace jackdaw::security
