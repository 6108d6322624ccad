// The errors for batches that follow a batch which was rejected with a retriable error.
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

class sequence_gaps : public replication_test {
 protected:
  static constexpr producer_id new_producer{8};

  // Sequence 0 is written, and sequence 1 is rejected. So is the first batch of `new_producer`.
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1, {{"min.insync.replicas", "3"}}));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
    ASSERT_EQ(write_sequence(0), error_code::none);
    kill(n2);
    ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n3}); }));
    ASSERT_EQ(write_sequence(1), error_code::not_enough_replicas);
    ASSERT_EQ(write_sequence(0, new_producer), error_code::not_enough_replicas);
    cluster.start(n2);
    ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n2, n3}); }));
  }
  error_code write_sequence(std::int32_t sequence, producer_id producer = producer_id{7}) {
    return write(n1, "v", -1, written_by{producer, producer_epoch{0}, sequence}).error_code;
  }
};

TEST_P(sequence_gaps, batches_in_flight_get_the_retriable_error) {
  EXPECT_EQ(write_sequence(2), error_code::not_enough_replicas);
  for (std::int32_t sequence = 0; sequence < 3; ++sequence) EXPECT_EQ(write_sequence(sequence), error_code::none);
  EXPECT_EQ(write_sequence(4), error_code::out_of_order_sequence_number);
  EXPECT_EQ(end_at(n3), offset{3});
}

TEST_P(sequence_gaps, a_producer_that_does_not_retry_learns_of_the_gap) {
  for (int i = 0; i < 5; ++i) EXPECT_EQ(write_sequence(2), error_code::not_enough_replicas);
  EXPECT_EQ(write_sequence(2), error_code::out_of_order_sequence_number);
  EXPECT_EQ(end_at(n1), offset{1});
}

TEST_P(sequence_gaps, a_later_batch_does_not_overtake_a_producers_first_batch) {
  EXPECT_EQ(write_sequence(1, new_producer), error_code::not_enough_replicas);
  EXPECT_EQ(end_at(n1), offset{1});
  EXPECT_EQ(write_sequence(0, new_producer), error_code::none);
  EXPECT_EQ(write_sequence(1, new_producer), error_code::none);
  EXPECT_EQ(end_at(n3), offset{3});
}

TEST_P(sequence_gaps, a_new_producer_that_does_not_retry_can_continue) {
  for (int i = 0; i < 5; ++i) EXPECT_EQ(write_sequence(1, new_producer), error_code::not_enough_replicas);
  EXPECT_EQ(write_sequence(1, new_producer), error_code::none);
  EXPECT_EQ(end_at(n3), offset{2});
}

INSTANTIATE_TEST_SUITE_P(seeds, sequence_gaps, ::testing::Range(std::uint64_t{1}, std::uint64_t{3}));

}  // namespace
}  // namespace jackdaw::testing
