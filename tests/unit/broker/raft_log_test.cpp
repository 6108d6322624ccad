// Raft's state on a disk that crashes, fills up and fails.
#include "raft_log_fixture.hpp"

namespace jackdaw::broker::raft_log_tests {
namespace {

constexpr auto later_kind = static_cast<raft::entry_kind>(3);

TEST_F(raft_log_test, an_entry_of_a_kind_that_a_later_version_wrote_is_no_data) {
  ASSERT_TRUE(write({make(1, 1), make(2, 1, "x", later_kind)}));
  sync();
  log_.reset();
  const auto opened = raft_log::open(disk_, options(), found_);
  ASSERT_FALSE(opened);
  EXPECT_EQ(opened.error().code, errc::unsupported) << to_string(opened.error());
}

TEST_F(raft_log_test, an_empty_directory_is_the_beginning) {
  EXPECT_EQ(last(), raft_index{0});
  EXPECT_EQ(found_.state.hard_state, raft::hard_state{});
  EXPECT_EQ(found_.state.snapshot.voters, voters_);
  EXPECT_EQ(found_.image->topic_count(), 0u);
}

TEST_F(raft_log_test, what_was_synced_survives_the_worst_crash) {
  ASSERT_TRUE(write({make(1, 3, "", raft::entry_kind::no_op), make(2, 3, "two")},
                    raft::hard_state{raft_term{3}, broker_id{1}}));
  sync();
  ASSERT_TRUE(write({make(3, 3, "lost")}));
  crash(crash_kind::worst);
  EXPECT_EQ(last(), raft_index{2});
  EXPECT_EQ(found_.state.hard_state, (raft::hard_state{raft_term{3}, broker_id{1}}));
  const auto read = log_->entries(raft_index{1}, raft_index{2}, 1 << 20);
  ASSERT_TRUE(read) << to_string(read.error());
  ASSERT_EQ(read->size(), 2u);
  EXPECT_EQ(read->front().kind, raft::entry_kind::no_op);
  EXPECT_EQ(read->back().term, raft_term{3});
  EXPECT_EQ(text(2), "two");
}

TEST_F(raft_log_test, what_a_killed_process_left_is_durable_once_it_is_read_back) {
  ASSERT_TRUE(write({make(1, 1, "one")}));
  crash(crash_kind::process);
  EXPECT_EQ(last(), raft_index{1});
  crash(crash_kind::worst);
  EXPECT_EQ(last(), raft_index{1}) << "raft may have acknowledged it meanwhile";
}

TEST_F(raft_log_test, a_disk_that_came_in_anothers_place_is_known_by_its_id_from_then_on) {
  ASSERT_TRUE(write({}, raft::hard_state{raft_term{3}, broker_id{}, true}));
  sync();
  crash(crash_kind::worst);
  EXPECT_EQ(log_->own_directory_id(), (uuid{8, 9}));
  EXPECT_EQ(log_->directory_id(), (uuid{8, 9}));
}

TEST_F(raft_log_test, an_operator_may_say_whose_place_it_takes) {
  const std::string line = "directory.id=" + to_string(uuid{5, 6}) + '\n';
  ASSERT_TRUE(log::replace_file(disk_, directory + "/quorum-state", as_bytes(line), true));
  open();
  EXPECT_EQ(log_->directory_id(), (uuid{5, 6})) << "on a disk that has nothing";
  ASSERT_TRUE(write({}, raft::hard_state{raft_term{3}, broker_id{}, true}));
  sync();
  const auto text = disk_.content(directory + "/quorum-state");
  const std::string added = std::string(as_text(text)) + "directory.id=" + to_string(uuid{7, 7}) + '\n';
  ASSERT_TRUE(log::replace_file(disk_, directory + "/quorum-state", as_bytes(added), true));
  open();
  EXPECT_EQ(log_->directory_id(), (uuid{7, 7})) << "behind what was there";
}

TEST_F(raft_log_test, truncation_makes_room_for_another_terms_entries) {
  ASSERT_TRUE(write({make(1, 1, "a"), make(2, 1, "b"), make(3, 1, "c")}));
  sync();
  raft::ready r;
  r.truncate_from = raft_index{2};
  r.append = {make(2, 2, "B"), make(3, 3, "C")};
  ASSERT_TRUE(log_->write(r, now));
  ASSERT_TRUE(run_truncation());
  sync();
  crash(crash_kind::worst);
  EXPECT_EQ(last(), raft_index{3});
  EXPECT_EQ(text(1) + text(2) + text(3), "aBC");
  ASSERT_EQ(found_.state.log.terms().size(), 3u);
  EXPECT_EQ(found_.state.log.terms()[1].first, raft_index{2});
}

TEST_F(raft_log_test, entries_come_in_pieces_of_the_size_asked_for) {
  std::vector<entry> entries;
  for (int i = 1; i <= 100; ++i) entries.push_back(make(i, 1, std::string(100, 'x')));
  ASSERT_TRUE(write(entries));
  const auto some = log_->entries(raft_index{10}, raft_index{100}, 1000);
  ASSERT_TRUE(some);
  EXPECT_EQ(some->front().index, raft_index{10});
  EXPECT_GT(some->size(), 1u);
  EXPECT_LT(some->size(), 10u);
  EXPECT_EQ(log_->entries(raft_index{20}, raft_index{22}, 1 << 20)->size(), 3u);
}

TEST_F(raft_log_test, starts_from_the_snapshot_and_what_follows_it) {
  ASSERT_TRUE(write({make(1, 1), make(2, 1), make(3, 2, "three"), make(4, 2, "four")}));
  sync();
  raft::snapshot_info info{{raft_index{3}, raft_term{2}}, voters_};
  info.voters.voters.push_back({broker_id{2}, {}, "other", 1});
  const auto image = some_image(3, 2);
  ASSERT_TRUE(write_snapshot(disk_, directory, *image, {}, info));
  crash(crash_kind::worst);
  EXPECT_TRUE(*found_.image == *image);
  EXPECT_EQ(found_.state.snapshot, info);
  EXPECT_EQ(found_.state.log.base(), (raft::log_position{raft_index{3}, raft_term{2}}));
  EXPECT_EQ(last(), raft_index{4});
}

TEST_F(raft_log_test, only_the_newest_snapshot_stays_and_those_that_are_being_sent) {
  const auto at = [](std::int64_t i) { return raft::log_position{raft_index{i}, raft_term{1}}; };
  for (std::int64_t i = 1; i <= 4; ++i) {
    ASSERT_TRUE(write({make(i, 1)}));
    const auto written = write_snapshot(disk_, directory, *some_image(i, 1), {}, {at(i), voters_});
    ASSERT_TRUE(written);
    EXPECT_EQ(*written, load_newest_snapshot(disk_, directory).value()->size_bytes);
  }
  for (const std::int64_t i : {2, 9}) ASSERT_TRUE(keep_snapshot_bytes(disk_, directory, at(i), 0, as_bytes("x")));
  const auto left = [&] {
    std::string names;
    for (const auto& e : *disk_.list(directory)) {
      if (e.name.find(".checkpoint") != std::string::npos) names += e.name.substr(19, 1) + e.name.substr(42) + ' ';
    }
    return names;
  };
  ASSERT_TRUE(remove_old_snapshots(disk_, directory, at(3), {at(1)}));
  EXPECT_EQ(left(), "1 3 4 9.part ") << "one more was written meanwhile, and another one is being received";
  ASSERT_TRUE(remove_old_snapshots(disk_, directory, at(4), {}));
  EXPECT_EQ(left(), "4 9.part ");
}

TEST_F(raft_log_test, a_snapshot_beyond_the_log_replaces_it) {
  ASSERT_TRUE(write({make(1, 1), make(2, 1)}));
  sync();
  ASSERT_TRUE(write_snapshot(disk_, directory, *some_image(9, 4), {}, {{raft_index{9}, raft_term{4}}, voters_}));
  crash(crash_kind::worst);
  EXPECT_EQ(last(), raft_index{9});
  ASSERT_TRUE(write({make(10, 4, "ten")}));
  sync();
  crash(crash_kind::worst);
  EXPECT_EQ(last(), raft_index{10});
  EXPECT_EQ(text(10), "ten");
}

TEST_F(raft_log_test, a_snapshot_that_contradicts_the_log_replaces_it) {
  // Five entries of term 1 that nobody else has; the leader's entry 3 is of term 2.
  ASSERT_TRUE(write({make(1, 1), make(2, 1), make(3, 1), make(4, 1), make(5, 1)}));
  sync();
  ASSERT_TRUE(write_snapshot(disk_, directory, *some_image(3, 2), {}, {{raft_index{3}, raft_term{2}}, voters_}));
  crash(crash_kind::worst);
  EXPECT_EQ(last(), raft_index{3});
}

TEST_F(raft_log_test, a_damaged_snapshot_is_an_error_that_names_it) {
  ASSERT_TRUE(write({make(1, 1)}));
  ASSERT_TRUE(write_snapshot(disk_, directory, *some_image(1, 1), {}, {{raft_index{1}, raft_term{1}}, voters_}));
  disk_.flip_bit(directory + "/00000000000000000001-0000000001.checkpoint", 500, 3);
  log_.reset();
  raft_log::restored found;
  const auto opened = raft_log::open(disk_, options(), found);
  ASSERT_FALSE(opened);
  EXPECT_EQ(opened.error().code, errc::corrupt);
  EXPECT_NE(opened.error().detail.find("00000000000000000001-0000000001.checkpoint"), std::string::npos);
}

TEST_F(raft_log_test, a_damaged_vote_is_an_error) {
  ASSERT_TRUE(write({}, raft::hard_state{raft_term{3}, broker_id{1}}));
  sync();
  disk_.flip_bit(directory + "/quorum-state", 10, 6);
  log_.reset();
  raft_log::restored found;
  EXPECT_EQ(raft_log::open(disk_, options(), found).error().code, errc::corrupt);
}

TEST_F(raft_log_test, after_a_full_disk_the_rest_is_written_in_order) {
  ASSERT_TRUE(write({make(1, 1, "one")}));
  sync();
  disk_.set_capacity_bytes(disk_.used_bytes() + 200);
  const auto full = write({make(2, 1, std::string(500'000, 'a')), make(3, 1, "three")});
  ASSERT_FALSE(full);
  EXPECT_EQ(full.error().code, errc::no_space);
  EXPECT_FALSE(write({make(4, 2, "four")})) << "it waits behind the others";
  EXPECT_FALSE(log_->write_rest(now));
  disk_.set_capacity_bytes(UINT64_MAX);
  ASSERT_TRUE(log_->write_rest(now));
  sync();
  crash(crash_kind::worst);
  EXPECT_EQ(last(), raft_index{4});
  EXPECT_EQ(text(1) + text(3) + text(4), "onethreefour");
}

TEST_F(raft_log_test, after_a_failed_sync_everything_is_synced_again) {
  ASSERT_TRUE(write({make(1, 1, "one")}, raft::hard_state{raft_term{1}, broker_id{1}}));
  disk_.set_syncs_fail(true);
  const auto job = log_->prepare_sync();
  const auto failed = job.run(disk_);
  ASSERT_FALSE(failed);
  log_->sync_failed(job, failed.error());
  disk_.set_syncs_fail(false);
  if (log_->needs_repair()) {
    const auto repair = log_->prepare_repair();
    ASSERT_TRUE(repair);
    const auto outcome = repair->run(disk_);
    ASSERT_TRUE(outcome) << to_string(outcome.error());
    ASSERT_TRUE(log_->repair_done(*repair, *outcome));
  }
  sync();
  crash(crash_kind::worst);
  EXPECT_EQ(last(), raft_index{1});
  EXPECT_EQ(found_.state.hard_state.voted_for, broker_id{1});
}

TEST_F(raft_log_test, a_restart_after_an_unrecorded_fsync_failure_makes_the_entries_durable) {
  ASSERT_TRUE(write({make(1, 1, "one")}));
  sync();
  ASSERT_TRUE(write({make(2, 1, "two")}));
  disk_.set_fault_hook([](auto, const auto&) { return std::optional(errc::io); });
  ASSERT_FALSE(log_->prepare_sync().run(disk_));
  disk_.set_fault_hook(nullptr);
  crash(crash_kind::process);
  ASSERT_EQ(last(), raft_index{2});
  crash(crash_kind::worst);
  EXPECT_EQ(text(2), "two");
}

TEST_F(raft_log_test, entries_that_a_snapshot_covers_go_by_segments) {
  std::int64_t index = 0;
  for (int i = 0; i < 70; ++i) {
    ASSERT_TRUE(write({make(++index, 1, std::string(1 << 20, 'x'))}));
    sync();
  }
  const auto before = log_->size_bytes();
  log_->drop_before(raft_index{index}, now);
  EXPECT_LT(log_->size_bytes(), before / 2);
  EXPECT_EQ(text(index).size(), 1U << 20);
}

TEST_F(raft_log_test, a_missing_segment_after_the_snapshot_fails_the_startup) {
  segment_bytes_ = 1000;
  open();
  for (std::int64_t i = 1; i <= 8; ++i) ASSERT_TRUE(write({make(i, 1, std::string(200, 'x'))}));
  sync();
  ASSERT_TRUE(write_snapshot(disk_, directory, *some_image(2, 1), {}, {{raft_index{2}, raft_term{1}}, voters_}));
  log_.reset();
  const auto first = directory + "/00000000000000000000.log";
  ASSERT_TRUE(disk_.rename(first, "/data/saved"));
  const auto opened = raft_log::open(disk_, options(), found_);
  ASSERT_FALSE(opened);
  EXPECT_TRUE(opened.error().detail.starts_with("Metadata log entries lost: entries 3 to 3"));
  ASSERT_TRUE(disk_.rename("/data/saved", first));
  open();
  EXPECT_EQ(last(), raft_index{8});
}

TEST_F(raft_log_test, a_segment_has_at_most_the_bytes_it_may_and_a_larger_entry_its_own) {
  segment_bytes_ = 1000;
  open();
  const std::string large(5000, 'l');
  for (std::int64_t i = 1; i <= 8; ++i) ASSERT_TRUE(write({make(i, 1, std::string(200, 'x'))}));
  EXPECT_EQ(segments(), 3U) << "three entries in each";
  ASSERT_TRUE(write({make(9, 1, large)}));
  EXPECT_EQ(segments(), 4U);
  ASSERT_TRUE(write({make(10, 1, "small")}));
  EXPECT_EQ(segments(), 5U);
  sync();
  crash(crash_kind::power);
  EXPECT_EQ(last(), raft_index{10});
  EXPECT_EQ(text(9), large);
  EXPECT_EQ(text(10), "small");
}

}  // namespace
}  // namespace jackdaw::broker::raft_log_tests
