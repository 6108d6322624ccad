// Entries of the metadata log that were on the disk and are gone, and those that never were.
#include "raft_log_fixture.hpp"

namespace jackdaw::broker::raft_log_tests {
namespace {

class damaged_raft_log : public raft_log_test {
 protected:
  static constexpr std::size_t damaged_at = 4;  // of six
  void write_six() {
    for (std::int64_t i = 1; i <= 6; ++i) ASSERT_TRUE(write({make(i, 1, "entry " + std::to_string(i))}));
    sync();
  }
  void damage() {
    const std::string path = directory + "/00000000000000000000.log";
    const auto content = disk_.content(path);
    const std::string_view text(reinterpret_cast<const char*>(content.data()), content.size());
    const auto at = text.find("entry " + std::to_string(damaged_at));
    ASSERT_NE(at, std::string_view::npos);
    disk_.flip_bit(path, at, 1);
  }
  std::string lost() const {
    if (!found_.lost) return "nothing";
    return std::to_string(found_.lost->first.value()) + " to " + std::to_string(found_.lost->last.value());
  }
};

TEST_F(damaged_raft_log, tells_what_it_has_lost_at_every_start_until_it_begins_anew) {
  ASSERT_NO_FATAL_FAILURE(write_six());
  ASSERT_NO_FATAL_FAILURE(damage());
  for (int i = 0; i < 3; ++i) {
    crash(i == 0 ? crash_kind::process : crash_kind::worst);
    EXPECT_EQ(lost(), "4 to 6") << i;
    EXPECT_EQ(last(), raft_index{3});
  }
  ASSERT_TRUE(log_->begin_anew({5, 6}, {raft_term{1}, broker_id{2}}));
  crash(crash_kind::worst);
  EXPECT_EQ(lost(), "nothing");
  EXPECT_EQ(log_->own_directory_id(), (uuid{5, 6}));
  EXPECT_EQ(found_.state.hard_state, (raft::hard_state{raft_term{1}, broker_id{2}}));
  ASSERT_TRUE(write({make(4, 3)}, raft::hard_state{raft_term{3}, broker_id{1}}));
  sync();
  crash(crash_kind::worst);
  EXPECT_EQ(log_->own_directory_id(), (uuid{5, 6})) << "whatever it votes later";
  EXPECT_EQ(last(), raft_index{4});
}

TEST_F(damaged_raft_log, a_missing_segment_is_reported_after_a_clean_shutdown) {
  for (std::int64_t i = 1; i <= 4; ++i) ASSERT_TRUE(write({make(i, 1, std::string(600'000, 'x'))}));
  sync();
  ASSERT_TRUE(log_->close());
  log_.reset();
  ASSERT_TRUE(disk_.remove(directory + "/00000000000000000002.log"));
  auto clean = options();
  clean.clean = true;
  ASSERT_TRUE(raft_log::open(disk_, clean, found_));
  EXPECT_EQ(lost(), "3 to 4");
}

TEST_F(damaged_raft_log, that_was_closed_whole_is_looked_through_all_the_same) {
  ASSERT_NO_FATAL_FAILURE(write_six());
  ASSERT_TRUE(log_->close());
  ASSERT_NO_FATAL_FAILURE(damage());
  auto how = options();
  how.clean = true;
  log_.reset();
  found_ = {};
  auto opened = raft_log::open(disk_, how, found_);
  ASSERT_TRUE(opened) << to_string(opened.error());
  EXPECT_EQ(lost(), "4 to 6");
  EXPECT_NE(found_.repaired, "");
}

TEST_F(damaged_raft_log, has_lost_nothing_that_a_snapshot_holds) {
  ASSERT_NO_FATAL_FAILURE(write_six());
  ASSERT_TRUE(write_snapshot(disk_, directory, *some_image(6, 1), {}, {{raft_index{6}, raft_term{1}}, voters_}));
  ASSERT_NO_FATAL_FAILURE(damage());
  crash(crash_kind::process);
  EXPECT_EQ(lost(), "nothing");
  EXPECT_EQ(last(), raft_index{6});
}

TEST_F(raft_log_test, what_was_never_synced_is_no_loss_and_neither_is_what_was_cut) {
  ASSERT_TRUE(write({make(1, 1), make(2, 1), make(3, 1)}));
  sync();
  ASSERT_TRUE(write({make(4, 1)}));
  crash(crash_kind::worst);
  EXPECT_FALSE(found_.lost);
  EXPECT_EQ(last(), raft_index{3});
  raft::ready r;
  r.truncate_from = raft_index{2};
  ASSERT_TRUE(log_->write(r, now));
  ASSERT_TRUE(run_truncation());
  crash(crash_kind::process);
  EXPECT_FALSE(found_.lost);
  EXPECT_EQ(last(), raft_index{1});
}

TEST_F(raft_log_test, recovery_needs_no_disk_space) {
  segment_bytes_ = 3 << 20;  // more than one page of index entries
  open();
  constexpr std::int64_t count = 1200;
  const auto payload = [](std::int64_t index) { return std::to_string(index) + std::string(5000, 'x'); };
  for (std::int64_t i = 1; i <= count; ++i) ASSERT_TRUE(write({make(i, 1, payload(i))}));
  sync();
  ASSERT_GT(segments(), 1U);
  // Another writer takes the space that recovery frees by truncating the indexes.
  for (const std::uint64_t capacity : {std::uint64_t{0}, std::uint64_t{0}, UINT64_MAX}) {
    disk_.set_capacity_bytes(capacity);
    ASSERT_NO_FATAL_FAILURE(crash(crash_kind::process));
    ASSERT_EQ(last(), raft_index{count});
    for (std::int64_t i = 1; i <= count; i += 109) EXPECT_EQ(text(i), payload(i));
  }
}

TEST_F(raft_log_test, what_a_full_disk_didnt_take_at_the_start_isnt_durable) {
  ASSERT_TRUE(write({}, raft::hard_state{raft_term{1}, broker_id{1}}));
  sync();
  ASSERT_TRUE(write({make(1, 1, "one")}));
  disk_.crash(crash_kind::process);
  disk_.set_fault_hook([](testing::disk_operation what, const std::string& path) {
    const bool fails = what == testing::disk_operation::sync && path.find("quorum-state") != std::string::npos;
    return fails ? std::optional(errc::no_space) : std::nullopt;
  });
  open();
  disk_.set_fault_hook({});
  ASSERT_TRUE(found_.unsynced);
  EXPECT_FALSE(found_.state.is_synced);
  EXPECT_TRUE(log_->needs_repair()) << "the kernel may have forgotten what it owes to the disk";
}

}  // namespace
}  // namespace jackdaw::broker::raft_log_tests
