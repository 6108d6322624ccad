// What checkers make of compacted logs and of offsets by time.
#include "checkers_fixture.hpp"

namespace jackdaw::sim {
namespace {

class time_checkers : public checkers {
 protected:
  // Records 0 to 3 at the offsets 0 to 3, of the times 10, 30, 20, 40.
  time_checkers() {
    for (const std::int64_t i : {0, 1, 2, 3}) {
      constexpr std::int64_t times[] = {10, 30, 20, 40};
      facts.add(records_timed{0, offset{i}, static_cast<std::uint64_t>(i), 1, times[i]});
    }
  }
  void found(std::int64_t time, std::int64_t at) { facts.add(offset_by_time{0, time, offset{at}}); }
  const only wrong_time{"an offset by time is that of the first record since then"};
};

TEST_F(time_checkers, accept_the_first_record_that_isnt_older) {
  found(5, 0);
  found(20, 1);
  found(31, 3);
  found(41, -1);
  EXPECT_EQ(broken(), only{});
}

TEST_F(time_checkers, find_a_later_record) {
  found(20, 2);
  EXPECT_EQ(broken(), wrong_time);
}

TEST_F(time_checkers, find_an_older_record) {
  found(31, 2);
  EXPECT_EQ(broken(), wrong_time);
}

TEST_F(time_checkers, find_nothing_where_there_is_something) {
  found(40, -1);
  EXPECT_EQ(broken(), wrong_time);
}

// Two keys. Record 8 is the fifth of key 0, and deletes it.
class compaction_checkers : public checkers {
 protected:
  compaction_checkers() {
    facts.add(log_compacted{0, 2});
    sent(0, 9);
    acknowledged(0, 0, 9);
  }
  const only lost_the_newest{"compaction keeps the newest record of each key"};
};

TEST_F(compaction_checkers, accept_the_newest_with_or_without_tombstones) {
  kept(7, 7);
  EXPECT_EQ(broken(), only{});
}

TEST_F(compaction_checkers, find_a_transaction_with_another_outcome_on_one_replica) {
  kept(7, 7);
  facts.add(records_in_transaction{1, 20, 1});
  facts.add(records_in_transaction{2, 21, 1});
  facts.add(transaction_ended{1, transaction_fate::committed});
  facts.add(transaction_ended{2, transaction_fate::aborted});
  facts.add(replica_transactions{1, 0, {20}, {21}});
  EXPECT_EQ(rules, only{});
  facts.add(replica_transactions{2, 0, {21}, {20}});
  EXPECT_EQ(broken(), only(2, "replicas agree on transactions"));
}

TEST_F(compaction_checkers, find_a_key_that_is_gone) {
  kept(8, 8);
  EXPECT_EQ(broken(), lost_the_newest);
}

TEST_F(compaction_checkers, find_a_deleted_key_that_is_back) {
  kept(6, 6);
  kept(7, 7);
  EXPECT_EQ(broken(), lost_the_newest);
}

}  // namespace
}  // namespace jackdaw::sim
