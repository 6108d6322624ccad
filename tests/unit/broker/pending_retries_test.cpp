#include "clients/pending_retries.hpp"

#include <gtest/gtest.h>

namespace jackdaw::broker {
namespace {

class pending_retries_test : public ::testing::Test {
 protected:
  static pending_retries::key topic(std::size_t hash) { return {hash, partition_id{0}, producer_id{7}}; }
  static batch_sequence sequence(std::int32_t base, std::int16_t epoch = 0) { return {producer_epoch{epoch}, base}; }
  static time_point minute(int n) { return time_point{} + std::chrono::minutes(n); }

  pending_retries retries;
};

TEST_F(pending_retries_test, entry_stays_until_the_last_rejected_batch_is_acknowledged) {
  retries.note_rejected(topic(1), sequence(6), minute(0));
  retries.note_rejected(topic(1), sequence(5), minute(0));
  EXPECT_FALSE(retries.may_overtake(topic(2), sequence(9), minute(0)));
  EXPECT_FALSE(retries.may_overtake(topic(1), sequence(5), minute(0)));
  EXPECT_TRUE(retries.may_overtake(topic(1), sequence(6), minute(0)));
  retries.note_acknowledged(topic(1), sequence(5));
  EXPECT_TRUE(retries.may_overtake(topic(1), sequence(9), minute(0)));
  retries.note_acknowledged(topic(1), sequence(6));
  EXPECT_FALSE(retries.may_overtake(topic(1), sequence(9), minute(0)));
}

TEST_F(pending_retries_test, epochs_take_precedence_over_sequences) {
  retries.note_rejected(topic(1), sequence(5, 1), minute(0));
  retries.note_acknowledged(topic(1), sequence(9, 0));
  EXPECT_TRUE(retries.may_overtake(topic(1), sequence(9), minute(0)));
  retries.note_acknowledged(topic(1), sequence(0, 2));
  EXPECT_FALSE(retries.may_overtake(topic(1), sequence(9), minute(0)));
}

TEST_F(pending_retries_test, entry_expires_after_ten_minutes) {
  retries.note_rejected(topic(1), sequence(5), minute(0));
  EXPECT_TRUE(retries.may_overtake(topic(1), sequence(9), minute(9)));
  EXPECT_FALSE(retries.may_overtake(topic(1), sequence(9), minute(10)));
}

TEST_F(pending_retries_test, serial_requests_with_several_partitions_never_overtake) {
  retries.note_rejected(topic(1), sequence(5), minute(0));
  retries.note_request(false, 2);
  EXPECT_FALSE(retries.may_overtake(topic(1), sequence(9), minute(0)));
  retries.note_request(true, 1);
  EXPECT_TRUE(retries.may_overtake(topic(1), sequence(9), minute(0)));
}

TEST_F(pending_retries_test, overflow_covers_every_partition_unless_requests_are_serial_and_combine_partitions) {
  constexpr auto last = pending_retries::entries_max;
  for (std::size_t i = 0; i <= last; ++i) retries.note_rejected(topic(i), sequence(0), minute(0));
  retries.note_request(false, 1);
  EXPECT_TRUE(retries.may_overtake(topic(last), sequence(9), minute(9)));
  retries.note_request(false, 2);
  EXPECT_FALSE(retries.may_overtake(topic(last + 1), sequence(9), minute(9)));
  retries.note_request(true, 2);
  EXPECT_TRUE(retries.may_overtake(topic(last), sequence(9), minute(9)));
  retries.note_rejected(topic(last + 1), sequence(0), minute(10));
  EXPECT_TRUE(retries.may_overtake(topic(last + 1), sequence(9), minute(10)));
  EXPECT_FALSE(retries.may_overtake(topic(last), sequence(9), minute(10)));
}

}  // namespace
}  // namespace jackdaw::broker
