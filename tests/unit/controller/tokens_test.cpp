#include "jackdaw/controller/tokens.hpp"

#include "jackdaw/metadata/compact_records.hpp"
#include "jackdaw/metadata/session_revocations.hpp"
#include "unit/controller/support.hpp"

namespace jackdaw::controller {
namespace {

constexpr token_times settings{7000, 1000};
constexpr timestamp_ms made_at{50'000};

metadata::delegation_token of_alice() {
  metadata::delegation_token token;
  token.owner = "User:alice";
  token.requester = "User:alice";
  return token;
}

// Apache Kafka's answers to these periods: nothing that was given, as -1, is 0.
TEST(delegation_tokens, without_a_period_live_as_long_as_the_settings_allow) {
  cluster c;
  for (const std::int64_t given : {-5, -1, 0}) {
    random_source random(1);
    const auto made = create_token(c.image(), of_alice(), given, settings, made_at, random);
    EXPECT_EQ(made.reply.token.ends.value, 57'000) << given;
    EXPECT_EQ(made.reply.token.expires.value, 51'000) << given;
  }
  random_source random(1);
  EXPECT_EQ(create_token(c.image(), of_alice(), 300, settings, made_at, random).reply.token.expires.value, 50'300);
}

TEST(delegation_tokens, are_renewed_without_a_period_for_as_long_as_the_settings_say) {
  cluster c;
  random_source random(1);
  const auto made = create_token(c.image(), of_alice(), -1, settings, made_at, random);
  c.apply(made.records);
  const auto renew = [&](std::int64_t period_ms) {
    return renew_token(c.image(), made.reply.id, "User:alice", period_ms, settings, timestamp_ms{50'500})
        .reply.expires.value;
  };
  EXPECT_EQ(renew(0), 51'500);
  EXPECT_EQ(renew(-1), 51'500);
  EXPECT_EQ(renew(200), 50'700);
  EXPECT_EQ(renew(99'000), 57'000);
}

TEST(delegation_tokens, are_revoked_by_owner_and_requester_but_not_by_renewer) {
  cluster c;
  const auto add = [&c](const char* id, const char* owner, const char* requester) {
    c.apply({metadata::delegation_token_changed{
        id, metadata::delegation_token{owner, requester, {"User:alice"}, made_at, made_at, made_at}}});
  };
  add("owned", "User:alice", "User:admin");
  add("requested", "User:bob", "User:alice");
  add("other", "User:bob", "User:bob");
  const auto counted = revoke_tokens_of(c.image(), "User:alice", true, made_at);
  EXPECT_EQ(counted.reply.count, 2);
  EXPECT_TRUE(counted.records.empty());
  c.apply(revoke_tokens_of(c.image(), "User:alice", false, made_at).records);
  ASSERT_EQ(c.image().tokens().size(), 1U);
  EXPECT_EQ(c.image().tokens().begin().key(), "other");
}

metadata::revoked_session session_issued_at(std::int64_t ms) { return {timestamp_ms{ms}, "id"}; }

metadata::session_revocations sign_out_of(std::int64_t issued_ms) {
  return {{session_issued_at(issued_ms)}, {}, made_at};
}

TEST(session_revocations, survive_a_snapshot) {
  const auto stored = store_revocations(*metadata::image::empty(), "User:a", sign_out_of(1));
  std::vector<metadata::record> snapshot;
  metadata::image_from_snapshot({}, stored.records).value()->for_each_record([&snapshot](metadata::record r) {
    snapshot.push_back(std::move(r));
  });
  const auto image = metadata::image_from_snapshot({}, snapshot).value();
  EXPECT_TRUE(metadata::is_revoked(image->revocations(), "User:a", session_issued_at(1)));
  EXPECT_FALSE(metadata::is_revoked(image->revocations(), "User:a", {timestamp_ms{1}, "other"}));
  EXPECT_FALSE(metadata::is_revoked(image->revocations(), "User:b", session_issued_at(1)));
  EXPECT_TRUE(store_revocations(*image, "User:a", sign_out_of(1)).records.empty());
}

TEST(session_revocations, are_bounded_without_restoring_a_session_and_expire) {
  constexpr std::size_t users_max = 3;
  metadata::image::revocation_map all;
  const auto apply = [&all](const std::vector<metadata::sessions_revoked>& changes) {
    for (const auto& one : changes) metadata::apply_revocation(all, metadata::edit_id::fresh(), one);
  };
  const auto user_at = [](std::int64_t i) { return "User:" + std::to_string(i < 200 ? 0 : i % 7); };
  for (std::int64_t i = 1; i < 230; ++i) {
    apply(metadata::add_revocations(all, user_at(i), sign_out_of(i), users_max));
    ASSERT_LE(all.size(), users_max + 1);
    ASSERT_LE((*all.find(user_at(i)))->sessions.size(), metadata::revocations_per_user_max);
    for (std::int64_t j = 1; j <= i; ++j) ASSERT_TRUE(metadata::is_revoked(all, user_at(j), session_issued_at(j))) << j;
    ASSERT_FALSE(metadata::is_revoked(all, user_at(i), session_issued_at(i + 1)));
    ASSERT_TRUE(i >= 200 || !metadata::is_revoked(all, "User:other", session_issued_at(0)));
  }
  EXPECT_TRUE(metadata::expire_revocations(all, timestamp_ms{made_at.value + 3'600'000}).empty());
  apply(metadata::expire_revocations(all, timestamp_ms{made_at.value + 3'600'001}));
  EXPECT_TRUE(all.empty());
}

}  // namespace
}  // namespace jackdaw::controller
