// How long transactions may take.
#include "transaction_fixture.hpp"

namespace jackdaw::coordinator {
namespace {

TEST_F(transactions, one_that_takes_too_long_is_aborted_and_its_producer_fenced) {
  init(claim(-1, -1), 5000);
  add(claim(100, 0), t0);
  advance(4999);
  store();
  EXPECT_TRUE(markers.empty());
  advance(1);
  store();
  ASSERT_EQ(markers.size(), 1U);
  EXPECT_FALSE(markers[0].commit);
  EXPECT_EQ(markers[0].epoch, producer_epoch{1});
  write_markers();
  store();
  EXPECT_EQ(end(claim(100, 0), true), "PRODUCER_FENCED");
  EXPECT_EQ(init(claim(100, 0)), "100/1") << "it was slow, and goes on";
  EXPECT_EQ(init(), "100/2");
}

TEST_F(transactions, the_maximum_timeout_never_expires) {
  init();
  stored_transaction t = stored();
  t.timeout_ms = INT32_MAX;
  table.replay(t);
  lead();
  add(claim(100, 0), t0);
  advance(std::int64_t{INT32_MAX} + 1);
  store();
  EXPECT_EQ(stored().state, transaction_state::ongoing);
}

TEST_F(transactions, a_slow_producer_with_the_last_epoch_goes_on_with_a_new_id) {
  init(claim(-1, -1), 5000);
  stored_transaction t = stored();
  t.producer_epoch = producer_epoch{32766};
  table.replay(t);
  lead();
  ASSERT_EQ(add(claim(100, 32766), t0, 2), ec::none);
  advance(5000);
  store();
  write_markers();
  store();
  next_id = 400;
  EXPECT_EQ(init(claim(100, 32766)), "400/0");
  EXPECT_EQ(init(claim(100, 32766)), "400/0") << "its answer was lost";
}

TEST_F(transactions, the_time_of_one_does_not_count_for_the_next) {
  init(claim(-1, -1), 5000);
  add(claim(100, 0), t0);
  advance(3000);
  end(claim(100, 0), true);
  add(claim(100, 0), t0);
  advance(4000);
  store();
  EXPECT_EQ(stored().state, transaction_state::ongoing);
  advance(1000);
  store();
  EXPECT_EQ(stored().state, transaction_state::prepare_abort);
}

TEST_F(transactions, clock_skew_at_a_failover_does_not_change_the_timeout) {
  for (const std::int64_t skew_ms : {15'000, 119'000, -15'000, -86'400'000}) {
    init(claim(-1, -1), 10'000);
    ASSERT_EQ(add(claim(stored().producer_id.value(), stored().producer_epoch.value()), t0), ec::none);
    advance(1'000);
    now.wall.value += skew_ms;
    lead();
    advance(9'999);
    store();
    ASSERT_EQ(stored().state, transaction_state::ongoing) << skew_ms;
    advance(1);
    store();
    write_markers();
    store();
    ASSERT_EQ(stored().state, transaction_state::complete_abort) << skew_ms;
  }
}

TEST_F(transactions, an_abandoned_transaction_is_aborted_despite_repeated_failovers) {
  init(claim(-1, -1), 10'000);
  add(claim(100, 0), t0);
  std::int64_t age_ms = 0;
  for (; stored().state == transaction_state::ongoing && age_ms < 600'000; age_ms += 1'000) {
    lead();
    advance(1'000);
    store();
  }
  EXPECT_EQ(stored().state, transaction_state::prepare_abort);
  EXPECT_EQ(age_ms, 10'000 + transaction_requests::clock_skew_max_ms);
}

TEST_F(transactions, late_agreement_on_the_time_does_not_extend_the_timeout) {
  init(claim(-1, -1), 10'000);
  add(claim(100, 0), t0);
  lead(false);
  advance(4'000);
  core->transactions.go_by_clock(now);
  advance(6'000);
  store();
  EXPECT_EQ(stored().state, transaction_state::prepare_abort);
}

TEST_F(transactions, a_coordinator_that_may_have_a_wrong_clock_gives_them_their_whole_time) {
  const auto left_after_a_day = [this](bool is_time_known, bool gets_known) {
    init();
    const auto c = claim(stored().producer_id.value(), stored().producer_epoch.value());
    EXPECT_EQ(add(c, t0), ec::none);
    now.wall.value += 86'400'000;
    lead(is_time_known);
    if (gets_known) core->transactions.go_by_clock(now);
    std::int64_t left_ms = 0;
    for (advance(0); in_flight.empty() && left_ms < 100'000; left_ms += 1'000) advance(1'000);
    store();
    write_markers();
    store();
    EXPECT_EQ(stored().state, transaction_state::complete_abort);
    return left_ms;
  };
  EXPECT_EQ(left_after_a_day(true, false), 0);
  EXPECT_EQ(left_after_a_day(false, false), 60'000);
  EXPECT_EQ(left_after_a_day(false, true), 0) << "the others say that a day has passed";
}

}  // namespace
}  // namespace jackdaw::coordinator
