// When an issuer's keys are fetched anew.
#include <gtest/gtest.h>

#include "jackdaw/security/web_tokens.hpp"

namespace jackdaw::security {
namespace {

TEST(issuer_keys, a_token_without_kid_that_no_key_has_signed_asks_for_newer_keys) {
  const auto keys = issuer_keys::parse(R"({"keys":[{"kty":"EC","crv":"P-256",)"
                                       R"("x":"MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4",)"
                                       R"("y":"4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM"}]})");
  ASSERT_TRUE(keys) << keys.error().detail;
  token_rules rules;
  rules.keys_url = "file:///keys";
  rules.source->put(*keys);
  EXPECT_FALSE(verify_token("eyJhbGciOiJFUzI1NiJ9.e30.AAAA", rules, {}));  // the header is {"alg":"ES256"}
  EXPECT_TRUE(rules.source->take_miss());
}

}  // namespace
}  // namespace jackdaw::security
