#include "jackdaw/security/session.hpp"

#include <gtest/gtest.h>

namespace jackdaw::security {
namespace {

session_claims sample_session(std::int64_t expires = 2000) {
  return {session_origin::password, "a.b; \xc3\xa4\r\n", "\xff\xfe", timestamp_ms{1000}, timestamp_ms{expires}};
}

bool accepts_cookie(const session_signer& signer, std::string_view cookie, std::string_view credential = "stored") {
  const auto claims = parse_session(cookie);
  return claims && signer.verify(cookie, *claims, credential);
}

TEST(console_session, is_valid_only_with_the_same_key_secret_and_credential) {
  const session_signer signer("key", "");
  const auto cookie = signer.sign(sample_session(), "stored");
  EXPECT_EQ(cookie.find_first_of("; \r\n=/+"), std::string::npos);
  EXPECT_TRUE(parse_session(cookie) == sample_session());
  EXPECT_TRUE(accepts_cookie(signer, cookie));
  EXPECT_FALSE(accepts_cookie(signer, cookie, "changed"));
  EXPECT_FALSE(accepts_cookie({"other", ""}, cookie));
  EXPECT_FALSE(accepts_cookie({"key", "secret"}, cookie));
  EXPECT_NE(signer.cookie_name(), session_signer("other", "").cookie_name());
}

TEST(console_session, rejects_every_modification) {
  const session_signer signer("key", "");
  const auto cookie = signer.sign(sample_session(), "stored");
  for (std::size_t i = 0; i < cookie.size(); ++i) {
    EXPECT_FALSE(accepts_cookie(signer, cookie.substr(0, i)));
    for (const char c : std::string_view("09b.=-")) {
      EXPECT_FALSE(accepts_cookie(signer, std::string(cookie).insert(i, 1, c)));
      EXPECT_EQ(accepts_cookie(signer, std::string(cookie).replace(i, 1, 1, c)), c == cookie[i]);
    }
  }
}

TEST(console_session, revocations_are_bounded_and_expire) {
  revoked_sessions revoked;
  for (std::int64_t i = 0; i <= std::int64_t{revoked_sessions::capacity}; ++i)
    revoked.add(sample_session(2000 + i), timestamp_ms{1000});
  EXPECT_FALSE(revoked.contains(sample_session(2000)));
  EXPECT_TRUE(revoked.contains(sample_session(2001)));
  revoked.add(sample_session(99000), timestamp_ms{3000});
  EXPECT_FALSE(revoked.contains(sample_session(3000)));
  EXPECT_TRUE(revoked.contains(sample_session(3001)));
}

}  // namespace
}  // namespace jackdaw::security
