// A replica of a tiered partition copies a fixed history, deletes, truncates and restarts, and loses power at any disk
// operation. It must keep its log start offset, and have the epochs and producer state that belong to its log end.
#include "unit/log/tiered_fixture.hpp"

namespace jackdaw::log {

class tiered_log_property : public tiered_fixture {
 protected:
  static constexpr std::int64_t history_end = 60;

  // The leader's log has one record per batch.
  struct position {
    remote_prefix prefix;
    offsets producers;
  };

  tiered_log_property() {
    positions_.push_back({{offset{0}, {}, {}}, {}});
    for (int at = 0; at < history_end; ++at) {
      // Each producer writes four records, which all become remote, and ends its transaction much later.
      const bool is_marker = at % 5 == 4;
      auto batch = is_marker ? make_marker(at / 10, 0, at % 3 == 0)
                             : make_batch(1, std::to_string(at), 1000, from_producer(at / 5, 0, at % 5, true));
      EXPECT_TRUE(append(batch, is_marker ? append_origin::coordinator : append_origin::client, at / 7).ok());
      roll();
      positions_.push_back(
          {{offset{0}, log->epochs().entries(), disk.content(snapshot_path(at + 1))}, producer_summary()});
    }
    history_ = batches();
  }

  void start_replica(std::uint64_t seed) {
    random_ = random_source(seed);
    log.reset();
    ASSERT_TRUE(disk.remove_all(dir) && disk.sync_directory("/data"));
    open(true);
    checkpoint_ = offset{0};
  }

  // Returns at the first disk error.
  void run_until_failure() {
    disk.set_fault_hook([this, left = random_.below(150)](disk_operation, const std::string& path) mutable {
      has_failed_ = has_failed_ || left-- == 0;
      // Without this file, the next process cannot know that a failed sync has dropped writes.
      return has_failed_ && !path.ends_with("sync-failed") ? std::optional(errc::io) : std::nullopt;
    });
    for (has_failed_ = false; !has_failed_;) {
      const bool succeeded = step();
      ASSERT_TRUE(succeeded || has_failed_);
      ASSERT_EQ(log->log_start_offset(), offset{0});
    }
    disk.set_fault_hook({});
  }

  void recover() {
    if (random_.one_in(4)) {
      ASSERT_TRUE(log->repair_now());
      return;
    }
    log.reset();
    disk.crash(static_cast<crash_kind>(random_.below(3)));
    ASSERT_NO_FATAL_FAILURE(open(false, false, checkpoint_));
    ASSERT_TRUE(log->repair_now());
    flush();
    checkpoint_ = log->recovery_point();
  }

  void verify() {
    ASSERT_EQ(log->log_start_offset(), offset{0});
    ASSERT_TRUE(log->truncate_to(log->log_end_offset()));  // as every new follower does
    const auto end = log->log_end_offset().value();
    ASSERT_EQ(producer_summary(), position_at(end).producers);
    ASSERT_EQ(log->epochs().entries(), position_at(end).prefix.epochs);
    for (auto at = log->local_log_start_offset().value(); at < end; ++at)
      ASSERT_EQ(bytes_of(read(at, 1)), history_[static_cast<std::size_t>(at)]);
  }

 private:
  const position& position_at(std::int64_t at) const { return positions_[static_cast<std::size_t>(at)]; }
  std::int64_t up_to(std::int64_t last) {
    return static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(last) + 1));
  }

  bool step() {
    const auto end = log->log_end_offset().value();
    const auto choice = random_.below(24);
    if (choice < 10 && end < history_end)
      return append(history_[static_cast<std::size_t>(end)], append_origin::replication).ok();
    if (choice < 14) return log->roll(now).has_value();
    if (choice < 17) return retain(uploaded_to(end - up_to(2))).has_value();
    if (choice < 18) return log->truncate_to(offset{up_to(end)}).has_value();
    if (choice < 19) return log->truncate_to(log->local_log_start_offset() + up_to(2)).has_value();
    if (choice < 20) {
      const auto at = up_to(history_end);
      return restart_at(at, position_at(at).prefix).has_value();
    }
    const auto job = log->prepare_flush();
    const auto flushed = job.run(disk);
    flushed ? log->flush_done(job) : log->flush_failed(job, flushed.error());
    if (random_.one_in(2)) checkpoint_ = log->recovery_point();
    return flushed.has_value();
  }

  std::vector<position> positions_;
  std::vector<std::vector<std::byte>> history_;
  random_source random_{0};
  offset checkpoint_;
  bool has_failed_ = false;
};

TEST_F(tiered_log_property, survives_a_failure_at_any_disk_operation) {
  // With --gtest_shuffle, each repetition uses other seeds.
  const int run = GTEST_FLAG_GET(shuffle) ? ::testing::UnitTest::GetInstance()->random_seed() : 0;
  for (int seed = 300 * run; seed < 300 * (run + 1); ++seed) {
    start_replica(static_cast<std::uint64_t>(seed));
    for (int failure = 0; failure < 8; ++failure) {
      SCOPED_TRACE("seed " + std::to_string(seed) + ", failure " + std::to_string(failure));
      ASSERT_NO_FATAL_FAILURE(run_until_failure());
      ASSERT_NO_FATAL_FAILURE(recover());
      ASSERT_NO_FATAL_FAILURE(verify());
    }
  }
}

}  // namespace jackdaw::log
