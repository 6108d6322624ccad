// What the record checkers accept from a client that gives a failed batch's sequence to other records.
#include <gtest/gtest.h>

#include "checkers_fixture.hpp"

namespace jackdaw::sim {
namespace {

class retry_checkers : public checkers {
 protected:
  // Only the request with record 10 has failed.
  retry_checkers() {
    sent(10, 10);
    facts.add(sequence_released{10, 1});
  }
  void appended(std::uint64_t record, std::int32_t sequence) {
    kept(log_end, record);
    facts.add(sequence_kept{0, offset{log_end++}, producer_id{1}, sequence, record});
  }
  std::int64_t log_end = 0;
};

TEST_F(retry_checkers, accept_a_late_copy_under_another_sequence) {
  acknowledged(10, 2);
  appended(10, 0);
  appended(11, 0);
  appended(10, 1);
  EXPECT_EQ(broken(), only{});
}

TEST_F(retry_checkers, reject_a_copy_of_a_remembered_batch) {
  for (const std::uint64_t record : {10U, 11U, 12U, 13U, 14U, 10U}) appended(record, 0);
  EXPECT_EQ(broken(), only{"a retry is appended once"});
}

TEST_F(retry_checkers, accept_a_copy_after_five_other_batches) {
  for (const std::uint64_t record : {10U, 11U, 12U, 13U, 14U, 15U, 10U}) appended(record, 0);
  EXPECT_EQ(broken(), only{});
}

TEST_F(retry_checkers, reject_a_false_duplicate) {
  appended(11, 0);
  acknowledged(10, 0);
  EXPECT_EQ(broken(), only{"acknowledged records are kept"});
}

TEST_F(retry_checkers, reject_copies_and_reordering_of_other_records) {
  appended(11, 0);
  appended(12, 1);
  appended(11, 2);
  EXPECT_EQ(broken(), (only{"records are there once", "records are in order"}));
}

}  // namespace
}  // namespace jackdaw::sim
