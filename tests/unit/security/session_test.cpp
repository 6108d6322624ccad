#include "jackdaw/security/session.hpp"

#include <gtest/gtest.h>

#include "jackdaw/metadata/image_builder.hpp"

#include "jackdaw/security/oidc.hpp"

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

TEST(console_session, fits_the_most_groups_and_resolves_them_by_the_current_acls) {
  const session_signer signer("key", "");
  std::vector<std::string> groups;
  for (std::size_t i = 0; i < session_groups_max; ++i)
    groups.push_back(std::string(32, 'g') + std::to_string(1000 + i));
  session_claims claims{session_origin::oidc,
                        std::string(255, 'u'),
                        "twelve bytes",
                        timestamp_ms{1'800'000'000'000},
                        timestamp_ms{1'800'000'000'001},
                        signer.hash_groups(groups)};
  const auto cookie = signer.sign(claims, "stored");
  EXPECT_LE(cookie.size(), session_cookie_bytes_max);
  EXPECT_TRUE(parse_session(cookie) == claims);
  EXPECT_TRUE(accepts_cookie(signer, cookie));

  metadata::image_builder builder(metadata::image::empty());
  session_group_names names;
  const auto after_acl_for = [&](const std::string& principal) {
    metadata::acl entry;
    entry.principal = principal;
    EXPECT_TRUE(builder.apply(metadata::acl_changed{entry}));
    return names.resolve(signer, *builder.finish({}).after, claims.group_hashes);
  };
  EXPECT_TRUE(after_acl_for("Group:other").empty());
  EXPECT_TRUE(after_acl_for("User:" + groups[0]).empty());
  EXPECT_TRUE(after_acl_for("Group:*").empty());  // not a wildcard
  EXPECT_EQ(after_acl_for("Group:" + groups.back()), std::vector<std::string>{groups.back()});
  const std::vector<std::string> unknown{""};
  EXPECT_EQ(names.resolve(signer, *builder.finish({}).after, signer.hash_groups(unknown)), unknown);

  claims.group_hashes.clear();
  EXPECT_FALSE(signer.verify(cookie, claims, "stored"));
}

TEST(oidc_state, is_valid_only_with_its_key_until_it_expires) {
  const oidc_state_signer signer("cluster key", "secret");
  const auto cookie = signer.sign("random", "#/topics", timestamp_ms{1000});
  const auto attempt = signer.verify(cookie, timestamp_ms{999});
  ASSERT_TRUE(attempt.has_value());
  EXPECT_EQ(attempt->return_to, "#/topics");
  EXPECT_NE(attempt->state, attempt->code_verifier);
  EXPECT_EQ(cookie.find(attempt->code_verifier), std::string::npos);
  EXPECT_FALSE(signer.verify(cookie, timestamp_ms{1000}).has_value());
  EXPECT_FALSE(oidc_state_signer("cluster key", "other").verify(cookie, timestamp_ms{999}).has_value());
  EXPECT_FALSE(signer.verify("", timestamp_ms{0}).has_value());
}

}  // namespace
}  // namespace jackdaw::security
