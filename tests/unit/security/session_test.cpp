#include "jackdaw/security/session.hpp"

#include <gtest/gtest.h>

namespace jackdaw::security {
namespace {

session_claims sample_session() {
  return {session_origin::password, "a.b; \xc3\xa4\r\n", "\xff\xfe", timestamp_ms{1000}, timestamp_ms{2000}};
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

TEST(console_session, many_sign_outs_restore_no_session) {
  const auto session = [](std::string user, std::int64_t issued) {
    return session_claims{session_origin::password, std::move(user), "id", timestamp_ms{issued}, timestamp_ms{9000}};
  };
  revoked_sessions revoked;
  revoked.add(session("a", 2), timestamp_ms{2});
  for (std::int64_t i = 3; i < 500; ++i) revoked.add(session("b", i), timestamp_ms{i});
  for (std::int64_t i = 3; i < 500; ++i) EXPECT_TRUE(revoked.contains(session("b", i)));
  EXPECT_FALSE(revoked.contains(session("b", 500)));
  EXPECT_TRUE(revoked.contains(session("a", 2)));
  EXPECT_FALSE(revoked.contains(session("a", 1)));
  revoked.add(session("c", 1), timestamp_ms{9000});
  EXPECT_FALSE(revoked.contains(session("a", 2))) << "expired entries are dropped";
}

}  // namespace
}  // namespace jackdaw::security
