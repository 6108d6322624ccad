// jackdaw.replica.linger.ms: a leader collects small appends for a follower that has just received records.
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

class replica_linger : public replication_test {
 protected:
  static constexpr duration linger = std::chrono::milliseconds(100);

  replica_linger() : replication_test({"jackdaw.replica.linger.ms=100"}) {}

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
    cluster.run_for(std::chrono::seconds(3));
  }
  duration time_to_write(const std::string& value) {
    const auto start = cluster.now();
    EXPECT_EQ(write(n1, value).error_code, error_code::none);
    return cluster.now() - start;
  }
};

TEST_P(replica_linger, a_record_after_an_idle_period_is_not_delayed) {
  for (int i = 0; i < 3; ++i) {
    EXPECT_LT(time_to_write("a"), linger / 2);
    cluster.run_for(linger);
  }
}

TEST_P(replica_linger, small_records_are_replicated_together) {
  time_to_write("a");
  const auto second = send(n1, "b");
  cluster.run_for(linger / 4);
  const auto third = send(n1, "c");
  cluster.run_for(linger / 4);
  EXPECT_EQ(end_at(n1), offset{3});
  EXPECT_EQ(end_at(n2), offset{1});
  EXPECT_FALSE(second->arrived);
  cluster.run_for(linger);
  EXPECT_EQ(row_of(second).error_code, error_code::none);
  EXPECT_EQ(row_of(third).error_code, error_code::none);
  EXPECT_EQ(content_at(n2), content_at(n1));
  EXPECT_EQ(content_at(n3), content_at(n1));
}

TEST_P(replica_linger, a_large_batch_is_not_delayed) {
  time_to_write("a");
  EXPECT_LT(time_to_write(std::string(20'000, 'b')), linger / 2);
}

TEST_P(replica_linger, a_large_batch_after_a_small_one_is_not_delayed) {
  time_to_write("a");
  const auto small = send(n1, "b");
  cluster.run_for(linger / 10);
  EXPECT_FALSE(small->arrived);
  EXPECT_LT(time_to_write(std::string(20'000, 'c')), linger / 2);
}

INSTANTIATE_TEST_SUITE_P(seeds, replica_linger, ::testing::Range(std::uint64_t{1}, std::uint64_t{4}));

}  // namespace
}  // namespace jackdaw::testing
