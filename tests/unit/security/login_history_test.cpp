#include "jackdaw/security/login_history.hpp"

#include <gtest/gtest.h>

namespace jackdaw::security {
namespace {

using namespace std::chrono_literals;

constexpr time_point start{1h};

TEST(login_history, a_right_password_is_known_for_a_while_and_not_kept) {
  checked_passwords right("secret of the process");
  const auto digest = right.digest_of("alice", "wonderland", "stored");
  EXPECT_EQ(digest.find("wonderland"), std::string::npos);
  EXPECT_FALSE(right.has(digest, start));
  right.add(digest, start);
  EXPECT_TRUE(right.has(right.digest_of("alice", "wonderland", "stored"), start + 4min));
  EXPECT_FALSE(right.has(digest, start + 5min));
}

TEST(login_history, only_the_same_password_of_the_same_user_is_known_until_it_is_changed) {
  checked_passwords right("secret of the process");
  right.add(right.digest_of("alice", "wonderland", "stored"), start);
  for (const auto& other :
       {right.digest_of("alice", "wonderlan", "dstored"), right.digest_of("alicew", "onderland", "stored"),
        right.digest_of("alice", "wonderland", "newer"), right.digest_of("bob", "wonderland", "stored"),
        checked_passwords("another").digest_of("alice", "wonderland", "stored")}) {
    EXPECT_FALSE(right.has(other, start));
  }
}

TEST(login_history, who_guesses_has_ten_tries_and_then_one_a_second) {
  wrong_passwords wrong;
  int tried = 0;
  for (auto now = start; now < start + 60s; now += 10ms) tried += wrong.try_one("10.0.0.1", "alice", now) == 0s ? 1 : 0;
  EXPECT_GE(tried, 69);
  EXPECT_LE(tried, 70);
  wrong.try_one("10.0.0.1", "alice", start + 60s);
  const auto wait = wrong.try_one("10.0.0.1", "alice", start + 60s);
  EXPECT_GT(wait, 0s);
  EXPECT_LE(wait, 1s);
  EXPECT_EQ(wrong.try_one("10.0.0.2", "alice", start + 60s), 0s) << "she may come from elsewhere";
  EXPECT_EQ(wrong.try_one("10.0.0.1", "bob", start + 60s), 0s) << "and others from there";
}

TEST(login_history, right_passwords_cost_no_try) {
  wrong_passwords wrong;
  for (int i = 0; i < 1000; ++i) {
    ASSERT_EQ(wrong.try_one("10.0.0.1", "alice", start), 0s) << i;
    wrong.was_right("10.0.0.1", "alice");
  }
}

TEST(login_history, names_that_strangers_invent_are_forgotten) {
  wrong_passwords wrong;
  for (int i = 0; i < 20'000; ++i) wrong.try_one("10.0.0.1", std::to_string(i), start + i * 10ms);
  EXPECT_LT(wrong.size(), 2'000U);
}

}  // namespace
}  // namespace jackdaw::security
