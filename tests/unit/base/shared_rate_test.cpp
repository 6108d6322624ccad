#include "jackdaw/base/shared_rate.hpp"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

namespace jackdaw {
namespace {

class shared_rates : public ::testing::Test {
 protected:
  using ms = std::chrono::milliseconds;
  static time_point at(std::int64_t time) { return time_point(ms(time)); }
  void SetUp() override { rate_.set_limit(1'000, at(0)); }

  shared_rate rate_{ms(1'000), ms(5'000)};
};

TEST_F(shared_rates, the_average_is_independent_of_the_piece_size) {
  for (const std::int64_t piece : {100, 1'000, 25'000}) {
    shared_rate rate;
    rate.set_limit(1'000, at(0));
    std::int64_t copied = 0;
    for (std::int64_t now = 0; now < 200'000; now += 10) {
      const auto reserved = rate.reserve(piece, at(now));
      if (reserved.amount == 0) continue;
      rate.charge(piece, at(now));
      copied += piece;
    }
    EXPECT_GE(copied, 200'000) << piece;
    EXPECT_LE(copied, 200'000 + 1'000 + piece) << "one burst and the last piece";
  }
}

TEST_F(shared_rates, concurrent_callers_share_one_burst_and_get_refunds) {
  std::vector<shared_rate::reservation> held(64);
  std::vector<std::thread> threads;
  threads.reserve(held.size());
  for (auto& one : held) threads.emplace_back([this, &one] { one = rate_.reserve(300, at(50'000)); });
  for (auto& t : threads) t.join();
  std::int64_t granted = 0;
  for (const auto& one : held) granted += one.amount;
  EXPECT_EQ(granted, 1'200);
  EXPECT_EQ(rate_.wait(at(50'000)), ms(200));
  held.clear();
  EXPECT_EQ(rate_.reserve(9'000, at(50'000)).amount, 1'000);
}

TEST_F(shared_rates, unused_tokens_accumulate_only_within_the_window) {
  rate_.charge(1'000, at(0));
  rate_.charge(4'000, at(4'000));
  EXPECT_EQ(rate_.wait(at(4'000)), ms(0));
  rate_.charge(10'000, at(60'000));
  EXPECT_EQ(rate_.wait(at(60'000)), ms(9'000));
}

TEST_F(shared_rates, an_older_time_adds_no_tokens) {
  rate_.charge(2'000, at(1'000));
  rate_.charge(1'000, at(0));
  EXPECT_EQ(rate_.wait(at(1'000)), ms(2'000));
}

TEST_F(shared_rates, a_new_limit_applies_to_existing_debt) {
  rate_.charge(11'000, at(0));
  rate_.set_limit(10'000, at(0));
  EXPECT_EQ(rate_.wait(at(0)), ms(1'000));
  rate_.set_limit(0, at(0));
  EXPECT_EQ(rate_.reserve(1, at(1'000'000)).amount, 0);
  rate_.set_limit(shared_rate::no_limit, at(1'000'000));
  EXPECT_EQ(rate_.wait(at(1'000'000)), ms(0));
}

}  // namespace
}  // namespace jackdaw
