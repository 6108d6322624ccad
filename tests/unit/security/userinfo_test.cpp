// The claims that an ID token lacks come from the provider's UserInfo endpoint.
#include <gtest/gtest.h>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/security/oidc.hpp"
#include "jackdaw/security/web_tokens.hpp"

namespace jackdaw::security {
namespace {

constexpr timestamp_ms sign_in_time{1'800'000'000'000};

TEST(userinfo, missing_groups_come_from_userinfo) {
  token_rules rules;
  rules.groups_claim = claim_path::parse("g").value();
  const auto groups = [&rules](const std::string& members, const result<std::string>& userinfo) {
    rules.fetch_userinfo = [userinfo] { return userinfo; };
    const auto claims = R"({"sub":"a","exp":1800000060)" + members + '}';
    const auto token =
        verify_token(to_base64url(R"({"alg":"none"})") + '.' + to_base64url(claims) + '.', rules, sign_in_time);
    if (!token) return std::string(token.error().code == errc::invalid_argument ? "rejected" : "unknown");
    if (token->groups.empty()) return std::string("none");
    return token->groups.front().empty() ? std::string("no claim") : token->groups.front();
  };
  const std::string member = R"({"sub":"a","g":["x"]})";
  const std::string no_claim = R"({"sub":"a"})";
  EXPECT_EQ(groups("", member), "x");
  EXPECT_EQ(groups("", "e30." + to_base64url(member) + ".c2ln"), "x");
  EXPECT_EQ(groups("", no_claim), "no claim");
  EXPECT_EQ(groups("", std::string(R"({"sub":"a","g":null})")), "no claim");
  EXPECT_EQ(groups("", std::string(R"({"sub":"a","_claim_names":{"g":"s"}})")), "rejected");
  EXPECT_EQ(groups("", std::string(R"({"sub":"b","g":["x"]})")), "unknown");
  EXPECT_EQ(groups("", std::string("<html>")), "unknown");
  EXPECT_EQ(groups("", fail(errc::unreachable, "timeout")), "unknown");
  EXPECT_EQ(groups(R"(,"g":[])", member), "none");
  rules.requires_groups = true;
  EXPECT_EQ(groups("", no_claim), "rejected");
  EXPECT_EQ(groups("", member), "x");
  EXPECT_EQ(groups(R"(,"g":[])", no_claim), "none");
  rules.claim_check = make_oidc_claim_check("'x' nin @.g", {}).value().filter;
  EXPECT_EQ(groups("", member), "rejected");
  rules.groups_claim = claim_path::parse("$.r.g").value();
  rules.claim_check = make_oidc_claim_check("'x' nin @.r.g && @.r.n == 1", {}).value().filter;
  EXPECT_EQ(groups(R"(,"r":{"n":1})", std::string(R"({"sub":"a","r":{"g":["x"]}})")), "rejected");
  EXPECT_EQ(groups(R"(,"r":{"n":1})", std::string(R"({"sub":"a","r":{"g":["y"],"n":2}})")), "y");
}

TEST(userinfo, a_missing_principal_comes_from_userinfo_of_the_same_subject) {
  int requests = 0;
  const auto principal = [&requests](const std::string& members, const std::string& userinfo) {
    token_rules rules;
    rules.subject_claim = "email";
    rules.groups_claim = claim_path::parse("g").value();
    rules.fetch_userinfo = [&]() -> result<std::string> {
      ++requests;
      return userinfo;
    };
    const auto claims = to_base64url(R"({"exp":1800000060)" + members + '}');
    const auto token = verify_token(to_base64url(R"({"alg":"none"})") + '.' + claims + '.', rules, sign_in_time);
    return token ? token->subject : "rejected";
  };
  EXPECT_EQ(principal(R"(,"sub":"a")", R"({"sub":"a","email":"ann@x","g":[]})"), "ann@x");
  EXPECT_EQ(requests, 1);
  EXPECT_EQ(principal(R"(,"sub":"a","email":"own@x")", R"({"sub":"a","email":"ann@x"})"), "own@x");
  EXPECT_EQ(principal(R"(,"sub":"a")", R"({"sub":"b","email":"bob@x"})"), "rejected");
  EXPECT_EQ(principal("", R"({"email":"bob@x"})"), "rejected");
}

TEST(userinfo, missing_names_come_from_userinfo_if_it_responds) {
  const auto name = [](const std::string& members, const result<std::string>& userinfo) {
    token_rules rules;
    rules.fetch_userinfo = [userinfo] { return userinfo; };
    const auto claims = to_base64url(R"({"sub":"a","exp":1800000060)" + members + '}');
    return verify_token(to_base64url(R"({"alg":"none"})") + '.' + claims + '.', rules, sign_in_time)
        .value()
        .profile.name;
  };
  const std::string named = R"({"sub":"a","name":"Ann"})";
  EXPECT_EQ(name("", named), "Ann");
  EXPECT_EQ(name(R"(,"name":"Own")", named), "Own");
  EXPECT_EQ(name("", std::string(R"({"sub":"b","name":"Bob"})")), "");
  EXPECT_EQ(name("", fail(errc::unreachable, "timeout")), "");
}

}  // namespace
}  // namespace jackdaw::security
