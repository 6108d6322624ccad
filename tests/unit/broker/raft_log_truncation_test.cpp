// Truncation of the metadata log on a worker.
#include "raft_log_fixture.hpp"

namespace jackdaw::broker::raft_log_tests {
namespace {

class raft_log_truncation : public raft_log_test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(write({make(1, 1, "a"), make(2, 1, "b"), make(3, 1, "c"), make(4, 1, "d")}));
    sync();
  }
  result<void> replace_third_entry() {
    raft::ready r;
    r.truncate_from = raft_index{3};
    r.append = {make(3, 2, "C")};
    return log_->write(r, now);
  }
  std::uint64_t fsyncs() const {
    return disk_.operations(testing::disk_operation::sync) + disk_.operations(testing::disk_operation::sync_directory);
  }
};

TEST_F(raft_log_truncation, only_the_job_calls_fsync) {
  const auto before = fsyncs();
  ASSERT_TRUE(replace_third_entry());
  auto job = log_->prepare_truncation({});
  ASSERT_TRUE(job);
  EXPECT_EQ(fsyncs(), before);
  ASSERT_TRUE(job->run());
  const auto after = fsyncs();
  EXPECT_GT(after, before);
  ASSERT_TRUE(log_->truncation_done(std::move(*job), {}));
  ASSERT_TRUE(log_->write_rest(now));
  EXPECT_EQ(fsyncs(), after);
}

TEST_F(raft_log_truncation, serves_reads_and_queues_writes_while_the_job_runs) {
  ASSERT_TRUE(replace_third_entry());
  auto job = log_->prepare_truncation(raft_index{2});
  EXPECT_EQ(text(2), "b");
  ASSERT_TRUE(write({make(4, 2, "D")}));
  ASSERT_TRUE(finish_truncation(std::move(job)));
  sync();
  crash(crash_kind::worst);
  EXPECT_FALSE(found_.lost);
  EXPECT_EQ(text(1) + text(2) + text(3) + text(4), "abCD");
}

TEST_F(raft_log_truncation, removes_nothing_until_the_synced_mark_is_lowered) {
  ASSERT_TRUE(replace_third_entry());
  disk_.set_syncs_fail(true);
  EXPECT_FALSE(run_truncation());
  EXPECT_EQ(text(4), "d");
  disk_.set_syncs_fail(false);
  ASSERT_TRUE(run_truncation());
  crash(crash_kind::worst);
  EXPECT_FALSE(found_.lost);
  EXPECT_EQ(last(), raft_index{2});
}

TEST_F(raft_log_truncation, resets_the_log_for_a_snapshot) {
  raft::ready r;
  r.reset_log = raft::log_position{raft_index{2}, raft_term{2}};
  r.append = {make(3, 2, "C")};
  const auto before = fsyncs();
  ASSERT_TRUE(log_->write(r, now));
  EXPECT_EQ(fsyncs(), before);
  ASSERT_TRUE(run_truncation());
  EXPECT_FALSE(log_->needs_truncation());
  EXPECT_EQ(log_->synced().at(), raft_index{2});
  EXPECT_EQ(text(3), "C");
}

}  // namespace
}  // namespace jackdaw::broker::raft_log_tests
