// Tokens for OAUTHBEARER, signed here as an issuer does it.
#include "jackdaw/security/web_tokens.hpp"

#include <gtest/gtest.h>
#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include <memory>
#include <tuple>

#include "jackdaw/security/login_policy.hpp"
#include "jackdaw/security/oidc.hpp"

namespace jackdaw::security {
namespace {

using state = sasl_outcome::state;

constexpr timestamp_ms now{1'800'000'000'000};

std::string base64url(std::string_view bytes) {
  std::string out(4 * ((bytes.size() + 2) / 3) + 1, '\0');
  const int size =
      EVP_EncodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                      reinterpret_cast<const unsigned char*>(bytes.data()), static_cast<int>(bytes.size()));
  out.resize(static_cast<std::size_t>(size));
  while (out.ends_with('=')) out.pop_back();
  for (char& c : out) c = c == '+' ? '-' : c == '/' ? '_' : c;
  return out;
}

class issuer {
 public:
  explicit issuer(bool is_rsa, std::string curve = "P-256")
      : is_rsa_(is_rsa),
        curve_(std::move(curve)),
        key_(is_rsa ? EVP_RSA_gen(2048) : EVP_EC_gen(curve_.c_str()), EVP_PKEY_free),
        number_bytes_((EVP_PKEY_get_bits(key_.get()) + 7) / 8) {}

  std::string jwks() const {
    const std::string key =
        is_rsa_ ? R"("kty":"RSA","n":")" + number(OSSL_PKEY_PARAM_RSA_N) + R"(","e":")" + number(OSSL_PKEY_PARAM_RSA_E)
                : R"("kty":"EC","crv":")" + curve_ + R"(","x":")" + number(OSSL_PKEY_PARAM_EC_PUB_X, number_bytes_) +
                      R"(","y":")" + number(OSSL_PKEY_PARAM_EC_PUB_Y, number_bytes_);
    return R"({"keys":[{"kty":"oct","kid":"k","k":"AA"},{"kid":"k",)" + key + R"("}]})";
  }
  std::string sign(const std::string& claims, std::string algorithm = "",
                   const std::string& kid = R"(,"kid":"k")") const {
    if (algorithm.empty()) algorithm = is_rsa_ ? "RS256" : "ES256";
    const auto text = base64url(R"({"alg":")" + algorithm + "\"" + kid + "}") + '.' + base64url(claims);
    std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> digest(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    const auto* hash = algorithm.ends_with("512")   ? EVP_sha512()
                       : algorithm.ends_with("384") ? EVP_sha384()
                                                    : EVP_sha256();
    EVP_PKEY_CTX* padding = nullptr;
    EVP_DigestSignInit(digest.get(), &padding, hash, nullptr, key_.get());
    if (algorithm.starts_with("PS")) {
      EVP_PKEY_CTX_set_rsa_padding(padding, RSA_PKCS1_PSS_PADDING);
      EVP_PKEY_CTX_set_rsa_pss_saltlen(padding, RSA_PSS_SALTLEN_DIGEST);
    }
    std::string signature(512, '\0');
    std::size_t size = signature.size();
    EVP_DigestSign(digest.get(), reinterpret_cast<unsigned char*>(signature.data()), &size,
                   reinterpret_cast<const unsigned char*>(text.data()), text.size());
    signature.resize(size);
    return text + '.' + base64url(is_rsa_ ? signature : two_numbers(signature));
  }

 private:
  std::string number(const char* name, int bytes = 0) const {
    BIGNUM* n = nullptr;
    EVP_PKEY_get_bn_param(key_.get(), name, &n);
    std::string out(static_cast<std::size_t>(std::max(BN_num_bytes(n), bytes)), '\0');
    BN_bn2binpad(n, reinterpret_cast<unsigned char*>(out.data()), static_cast<int>(out.size()));
    BN_free(n);
    return base64url(out);
  }
  std::string two_numbers(const std::string& der) const {
    const auto* at = reinterpret_cast<const unsigned char*>(der.data());
    std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> s(d2i_ECDSA_SIG(nullptr, &at, static_cast<long>(der.size())),
                                                            ECDSA_SIG_free);
    std::string out(2 * static_cast<std::size_t>(number_bytes_), '\0');
    BN_bn2binpad(ECDSA_SIG_get0_r(s.get()), reinterpret_cast<unsigned char*>(out.data()), number_bytes_);
    BN_bn2binpad(ECDSA_SIG_get0_s(s.get()), reinterpret_cast<unsigned char*>(out.data()) + number_bytes_,
                 number_bytes_);
    return out;
  }

  bool is_rsa_;
  std::string curve_;
  std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key_;
  int number_bytes_;
};

token_rules trusting(const issuer& who) {
  token_rules rules;
  rules.keys_url = "file:///keys";
  rules.audiences = {"kafka"};
  rules.issuer = "https://issuer";
  auto keys = issuer_keys::parse(who.jwks());
  EXPECT_TRUE(keys) << to_string(keys.error());
  if (keys) rules.source->put(*keys);
  return rules;
}

constexpr const char* good =
    R"({"sub":"alice","aud":["x","kafka"],"iss":"https://issuer","exp":1800000060,"iat":1800000000})";

std::string verdict(const std::string& token, const token_rules& rules) {
  const auto found = verify_token(token, rules, now);
  return found ? found->subject : found.error().detail;
}

TEST(web_tokens, signed_by_the_issuer) {
  for (const bool is_rsa : {true, false}) {
    const issuer ours(is_rsa);
    const auto rules = trusting(ours);
    EXPECT_EQ(verdict(ours.sign(good), rules), "alice") << is_rsa;
    EXPECT_EQ(verdict(issuer(is_rsa).sign(good), rules), "invalid signature") << is_rsa;
    auto changed = ours.sign(good);
    changed[changed.find('.') + 20] ^= 1;
    EXPECT_NE(verdict(changed, rules), "alice") << is_rsa;
    // Who makes the token doesn't choose how it is checked.
    EXPECT_NE(verdict(ours.sign(good, "none"), rules), "alice") << is_rsa;
    EXPECT_NE(verdict(ours.sign(good, "HS256"), rules), "alice") << is_rsa;
  }
}

TEST(web_tokens, meant_for_this_server_and_this_time) {
  const issuer ours(false);
  const auto rules = trusting(ours);
  const auto with = [&](std::string from, const std::string& to) {
    std::string claims = good;
    claims.replace(claims.find(from), from.size(), to);
    return verdict(ours.sign(claims), rules);
  };
  EXPECT_EQ(with("\"kafka\"", "\"y\""), "the audience does not match sasl.oauthbearer.expected.audience");
  EXPECT_EQ(
      with("https://issuer", "https://other"),
      "the issuer does not match sasl.oauthbearer.expected.issuer (expected=https://issuer received=https://other)");
  EXPECT_EQ(with("1800000060", "1799999971"), "alice") << "clocks may differ by half a minute";
  EXPECT_EQ(with("1800000060", "1799999969"), "the token has expired");
  EXPECT_EQ(with("\"iat\":1800000000", "\"iat\":1800000031"), "alice") << "the issuer's clock is ahead";
  EXPECT_EQ(with("\"iat\":1800000000", "\"nbf\":1800000031"), "the token is not valid yet");
  EXPECT_EQ(with("\"exp\":1800000060", "\"ex\":1"), "the token has expired");
  EXPECT_EQ(with("\"sub\"", "\"su\""), "missing claim sub");
  EXPECT_NE(verdict("a.b", rules), "alice");
  EXPECT_NE(verdict("..", rules), "alice");
}

// The groups, each followed by a semicolon, or "rejected".
std::string groups_of(const std::string& claim, const std::string& members) {
  token_rules rules;
  rules.groups_claim = claim_path::parse(claim).value();
  const auto claims = R"({"sub":"a","exp":1800000060,)" + members + '}';
  const auto token = verify_token(base64url(R"({"alg":"none"})") + '.' + base64url(claims) + '.', rules, now);
  if (!token) return "rejected";
  std::string names;
  for (const auto& name : token->groups) names += name + ';';
  return names;
}

TEST(web_tokens, groups_are_complete_or_the_token_is_rejected) {
  EXPECT_EQ(groups_of("", R"("groups":["a"])"), "");
  EXPECT_EQ(groups_of("groups", R"("groups":["/x/a","CN=b,O=c","/x/a"])"), "/x/a;CN=b,O=c;");
  EXPECT_EQ(groups_of("groups", R"("groups":"b, a")"), "a;b;b, a;");
  EXPECT_EQ(groups_of("groups", R"("groups":"CN=b,O=c")"), "CN=b;CN=b,O=c;O=c;");
  EXPECT_EQ(groups_of("groups", R"("groups":" a ")"), "a;");
  EXPECT_EQ(groups_of("groups", R"("groups":"a,\tb")"), "a;b;");
  EXPECT_EQ(groups_of("groups", R"("other":1)"), ";") << "unknown_groups";
  EXPECT_EQ(groups_of("groups", R"("groups":[])"), "");
  EXPECT_EQ(groups_of("https://a.example/g", R"("https://a.example/g":["a"])"), "a;");
  for (const char* path : {"r.g", "$.r.g", "$['r']['g']"})
    EXPECT_EQ(groups_of(path, R"("r":{"g":["a"]})"), "a;") << path;
  EXPECT_EQ(groups_of("r.g", R"("r":[{"g":"a"}])"), "rejected");
  for (const char* members : {R"("groups":1)", R"("groups":null)", R"("groups":["a",{}])", R"("hasgroups":true)",
                              R"("_claim_names":{"groups":"src1"})"})
    EXPECT_EQ(groups_of("groups", members), "rejected") << members;
  std::string many = R"("groups":")";
  for (std::size_t i = 0; i < token_groups_max; ++i) many += std::to_string(i) + ',';
  EXPECT_NE(groups_of("groups", many + '"'), "rejected");
  EXPECT_EQ(groups_of("groups", many + "x\""), "rejected");
  EXPECT_EQ(groups_of("groups", R"("groups":")" + std::string(token_groups_bytes_max + 1, 'x') + '"'), "rejected");
  for (const char* path : {"$", "$..g", "$.r[*].g", "$.g[0]"}) EXPECT_FALSE(claim_path::parse(path)) << path;
}

TEST(web_tokens, an_id_token_needs_the_nonce_and_the_authorized_party) {
  const issuer ours(false);
  auto rules = trusting(ours);
  rules.nonce = "n";
  rules.authorized_party = "kafka";
  const auto is_accepted = [&](const std::string& members) {
    return verdict(ours.sign(R"({"sub":"a","iss":"https://issuer","exp":1800000060,)" + members + '}'), rules) == "a";
  };
  EXPECT_TRUE(is_accepted(R"("aud":"kafka","nonce":"n")"));
  EXPECT_TRUE(is_accepted(R"("aud":["kafka","x"],"azp":"kafka","nonce":"n")"));
  EXPECT_FALSE(is_accepted(R"("aud":"kafka")"));
  EXPECT_FALSE(is_accepted(R"("aud":"kafka","azp":"x","nonce":"n")"));
  EXPECT_FALSE(is_accepted(R"("aud":["kafka","x"],"nonce":"n")"));
}

// The principal, the reason for rejecting the token, or the startup error.
std::string strimzi_verdict(const std::string& options, const std::string& members) {
  static const issuer ours(false);
  config_input input;
  input.overrides = {"listeners=PLAINTEXT://:1,SASL_PLAINTEXT://:2", "sasl.enabled.mechanisms=OAUTHBEARER",
                     "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config=OAuthBearerLoginModule required "
                     "oauth.jwks.endpoint.uri=\"file:///keys\" oauth.valid.issuer.uri=\"i\" " +
                         options + ';'};
  const auto policies = login_policies(load_broker_config(input).value().config, {});
  if (!policies) return policies.error().detail;
  const auto& rules = policies->at(1).tokens;
  EXPECT_FALSE(rules.groups_claim.is_set());
  rules.source->put(*issuer_keys::parse(ours.jwks()));
  return verdict(ours.sign(R"({"sub":"alice","iss":"i","exp":1800000060,)" + members + '}'), rules);
}

TEST(web_tokens, strimzi_options_are_applied_or_fail_startup) {
  const std::string names = R"(oauth.username.claim="['u'].['n']" oauth.username.prefix="user-" )"
                            R"(oauth.fallback.username.claim="c" oauth.fallback.username.prefix="client-")";
  const std::string audience = "oauth.check.audience=true oauth.client.id=kafka";
  const std::tuple<std::string, std::string, std::string> cases[] = {
      {R"(oauth.groups.claim="$.g" oauth.http.retries=1)", R"("typ":"Bearer")", "alice"},
      {"debug=true", R"("typ":"Bearer")", "alice"},
      {"", R"("typ":"ID")", "the typ claim"},
      {"oauth.check.access.token.type=false", R"("typ":"ID")", "alice"},
      {names, R"("typ":"Bearer","u":{"n":"bob"},"c":"app")", "user-bob"},
      {names, R"("typ":"Bearer","c":"app")", "client-app"},
      {names, R"("typ":"Bearer")", "missing claim"},
      {audience, R"("typ":"Bearer","aud":"kafka")", "alice"},
      {audience, R"("typ":"Bearer","aud":"other")", "the audience"},
      {"oauth.check.audience=true", "", "JAAS option oauth.check.audience"},
      {"oauth.check.issuer=maybe", "", "JAAS option oauth.check.issuer"},
      {"oauth.introspection.endpoint.uri=x", "", "JAAS option oauth.introspection.endpoint.uri"},
      {"oauth.future.check=x", "", "JAAS option oauth.future.check"}};
  for (const auto& [options, members, expected] : cases)
    EXPECT_EQ(strimzi_verdict(options, members).substr(0, expected.size()), expected) << options;
}

TEST(web_tokens, custom_claim_check) {
  const auto check = [](const std::string& filter) {
    return strimzi_verdict("oauth.custom.claim.check=\"" + filter + '"',
                           R"("typ":"Bearer","g":["a","b"],"r":{"x-y":2},"off":false,"_claim_names":{"far":"s"})");
  };
  for (const char* filter :
       {"'a' in @.g && 'c' nin @.g", "@.typ=='ID' || (@.r.x-y >= 2 && !@.none)", "@.g anyof ['c', 'b']",
        "@['r']['x-y'] in [1,2]", "@.sub =~ /AL.*/i", "@.g && @.off == false", "@.none == null", "@.off"})
    EXPECT_EQ(check(filter), "alice") << filter;
  for (const char* filter : {"'c' in @.g", "'a' in @.none", "'a' nin @.none", "@.sub =~ /al/", "@.g subsetof ['a']",
                             "@.g noneof ['a']", "!(@.r.x-y == '2')", "'a' nin @.far", "!@.far", "'a' nin @.sub"})
    EXPECT_EQ(check(filter), "the claims do not satisfy oauth.custom.claim.check") << filter;
  for (const char* filter : {"", "@.g size 2", "@.g[0] == 'a'", "@.g.length() > 1", "(@.g", "@.sub = 'a'", "@..g"})
    EXPECT_TRUE(check(filter).starts_with("JAAS option oauth.custom.claim.check")) << filter;
}

TEST(web_tokens, a_key_that_isnt_known_is_asked_for) {
  const issuer ours(false);
  auto rules = trusting(ours);
  rules.source = std::make_shared<key_source>();
  EXPECT_EQ(verdict(ours.sign(good), rules), "the issuer's JWKS has not been loaded yet");
  rules.source->put(*issuer_keys::parse(R"({"keys":[{"kty":"RSA","kid":"other","n":"AQAB","e":"AQAB"}]})"));
  EXPECT_NE(verdict(ours.sign(good), rules), "alice");
  EXPECT_TRUE(rules.source->take_miss());
}

TEST(web_tokens, an_exchange_tells_why_before_it_refuses) {
  const issuer ours(false);
  const auto rules = trusting(ours);
  const auto exchange = make_oauth_exchange(rules, now);
  const auto done = exchange->step(
      "n,,\x01"
      "auth=bearer " +
      ours.sign(good) + "\x01\x01");
  EXPECT_EQ(done.what, state::done);
  EXPECT_EQ(done.user, "alice");
  EXPECT_EQ(done.lasts_ms, 60'000);
  const auto other = make_oauth_exchange(rules, now);
  const auto told = other->step(
      "n,,\x01"
      "auth=Bearer x.y.z\x01\x01");
  EXPECT_EQ(told.what, state::more);
  EXPECT_EQ(told.answer, R"({"status":"invalid_token"})");
  EXPECT_EQ(other->step("\x01").what, state::failed);
  EXPECT_EQ(make_oauth_exchange(rules, now)->step("nonsense").what, state::failed);
}

TEST(web_tokens, the_key_is_found_among_several_with_one_id_or_without_any) {
  const issuer rsa(true);
  const issuer ec(false);
  auto rules = trusting(rsa);
  auto both = rsa.jwks();
  both.replace(both.size() - 2, 2, ',' + ec.jwks().substr(std::string_view(R"({"keys":[)").size()));
  rules.source->put(*issuer_keys::parse(both));
  for (const auto* who : {&rsa, &ec}) {
    EXPECT_EQ(verdict(who->sign(good), rules), "alice");
    EXPECT_EQ(verdict(who->sign(good, "", ""), rules), "alice");
  }
  EXPECT_EQ(verdict(rsa.sign(good, "RS512"), rules), "alice");
  EXPECT_NE(verdict(rsa.sign(good, "ES256"), rules), "alice");
  EXPECT_NE(verdict(issuer(false).sign(good, "", ""), rules), "alice");
}

TEST(web_tokens, each_algorithm_of_rfc_7518_with_a_public_key) {
  const issuer rsa(true);
  for (const char* algorithm : {"RS384", "PS256", "PS384", "PS512"})
    EXPECT_EQ(verdict(rsa.sign(good, algorithm), trusting(rsa)), "alice") << algorithm;
  for (const auto& [algorithm, curve] : {std::pair{"ES384", "P-384"}, {"ES512", "P-521"}}) {
    const issuer ours(false, curve);
    EXPECT_EQ(verdict(ours.sign(good, algorithm), trusting(ours)), "alice") << algorithm;
    EXPECT_NE(verdict(issuer(false, curve).sign(good, algorithm), trusting(ours)), "alice") << algorithm;
  }
}

}  // namespace
}  // namespace jackdaw::security
