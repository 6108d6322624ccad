// What compaction takes and what it leaves (cleanup.policy=compact).
#include <gmock/gmock.h>

#include "compaction_fixture.hpp"

namespace jackdaw::log {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Not;

class compaction_test : public compaction_fixture {};

TEST_F(compaction_test, of_each_key_the_newest_record_stays_where_it_was) {
  write({{"a", "1"}, {"b", "1"}, {"a", "2"}});
  write({{"c", "1"}});
  write({{"b", "2"}, {"a", "3"}});
  const auto before = contents();
  compact();
  EXPECT_EQ(contents(), (std::vector<keyed_record>{before[3], before[4], before[5]})) << "offsets and times, too";
  EXPECT_EQ(cleaned_to(*log), offset{6});
  EXPECT_EQ(log->log_start_offset(), offset{0});
  EXPECT_EQ(totals.keys, 3u);
}

TEST_F(compaction_test, the_last_segment_is_never_touched) {
  write({{"a", "1"}});
  compact();
  write({{"a", "2"}, {"a", "3"}});
  ASSERT_TRUE(try_compact());
  EXPECT_THAT(told(), ElementsAre("0 a=1", "1 a=2", "2 a=3"));
  compact();
  EXPECT_THAT(told(), ElementsAre("2 a=3"));
}

TEST_F(compaction_test, what_is_newer_elsewhere_takes_older_records_out_of_clean_segments) {
  for (int i = 0; i < 5; ++i) {
    write({{"a", std::to_string(i)}, {"k" + std::to_string(i), "x"}});
    compact();
  }
  EXPECT_THAT(told(), ElementsAre("1 k0=x", "3 k1=x", "5 k2=x", "7 k3=x", "8 a=4", "9 k4=x"));
}

TEST_F(compaction_test, a_batch_keeps_its_codec_and_its_last_offset) {
  for (const auto codec :
       {protocol::codec::gzip, protocol::codec::snappy, protocol::codec::lz4, protocol::codec::zstd}) {
    protocol::batch_options packed;
    packed.compression.type = codec;
    const std::string name = protocol::name_of(codec);
    write({{name, "first"}, {"other " + name, "x"}, {name, "last"}, {"gone", name}}, packed);
  }
  write({{"gone", "for good"}});
  compact();
  EXPECT_THAT(told(), ElementsAre("1 other gzip=x", "2 gzip=last", "5 other snappy=x", "6 snappy=last", "9 other lz4=x",
                                  "10 lz4=last", "13 other zstd=x", "14 zstd=last", "16 gone=for good"));
  const auto all = batches();
  ASSERT_EQ(all.size(), 5u);
  for (int i = 0; i < 4; ++i) {
    const protocol::batch_view batch(all[static_cast<std::size_t>(i)]);
    EXPECT_EQ(batch.codec_id(), i + 1);
    EXPECT_EQ(batch.base_offset(), offset{4 * i});
    EXPECT_EQ(batch.last_offset(), offset{4 * i + 3});
  }
}

TEST_F(compaction_test, a_tombstone_stays_until_delete_retention_ms_after_it_was_first_met) {
  write({{"a", "1"}, {"b", "1"}});
  write({{"a", std::nullopt}, {"c", "1"}});
  compact();
  EXPECT_THAT(told(), ElementsAre("1 b=1", "2 a=-", "3 c=1"));
  const auto left = batches();
  const protocol::batch_view marked(left[1]);
  EXPECT_TRUE(marked.has_delete_horizon());
  EXPECT_EQ(marked.base_timestamp().value, now.value + 1000);
  EXPECT_EQ(contents()[1].timestamp, 1000) << "records keep their times";

  now.value += 999;
  write({{"d", "1"}});
  compact();
  EXPECT_THAT(told(), ElementsAre("1 b=1", "2 a=-", "3 c=1", "4 d=1"));
  now.value += 1;
  write({{"e", "1"}});
  compact();
  EXPECT_THAT(told(), ElementsAre("1 b=1", "3 c=1", "4 d=1", "5 e=1"));
}

TEST_F(compaction_test, records_without_a_key_go) {
  config.cleanup_compact = false;
  reconfigure();
  put(2, "no key ");
  config.cleanup_compact = true;
  reconfigure();
  write({{"a", "1"}});
  compact();
  EXPECT_THAT(told(), ElementsAre("2 a=1"));
}

TEST_F(compaction_test, small_segments_become_one_up_to_segment_bytes) {
  const std::string large(300, 'x');
  for (int i = 0; i < 6; ++i) {
    write({{"k" + std::to_string(i), large}});
    roll();
  }
  EXPECT_EQ(log->segment_count(), 7u);
  const auto before = contents();
  config.segment_bytes = 1300;
  reconfigure();
  compact();
  EXPECT_EQ(log->segment_count(), 3u);
  EXPECT_EQ(contents(), before);
  EXPECT_TRUE(has_file("00000000000000000003.index"));
  EXPECT_FALSE(has_file("00000000000000000001.log"));
}

TEST_F(compaction_test, a_segment_that_nothing_can_be_taken_from_is_not_written_again) {
  write({{"a", "1"}, {"b", "2"}});
  compact();
  EXPECT_EQ(totals.written_bytes, 0u);
  EXPECT_EQ(compactions(*log), 0u);
  EXPECT_EQ(cleaned_to(*log), offset{2});
}

TEST_F(compaction_test, batches_before_the_first_change_are_copied_as_they_were) {
  std::vector<std::vector<std::byte>> before;
  for (int i = 0; i < 20; ++i) write({{"k" + std::to_string(i), "x"}});
  write({{"k20", "old"}, {"k21", "x"}});
  write({{"k20", "new"}});
  before = batches();
  compact();
  const auto after = batches();
  ASSERT_EQ(after.size(), 22u);
  for (std::size_t i = 0; i < 20; ++i) EXPECT_EQ(after[i], before[i]);
  EXPECT_THAT(told(), Not(Contains("20 k20=old")));
}

TEST_F(compaction_test, keys_that_do_not_fit_into_memory_take_several_cleanings) {
  const int keys = 60;
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < keys; ++i) write({{"k" + std::to_string(i), std::to_string(round)}});
    roll();
  }
  limits.map_bytes = 25 * 16;  // 22 keys
  compact();
  EXPECT_EQ(cleaned_to(*log), offset{22}) << "a part of a segment, since not all of its keys fit";
  std::int64_t cleaned = 0;
  for (int i = 0; i < 20 && cleaned < log->log_end_offset().value(); ++i) {
    ASSERT_TRUE(try_compact());
    ASSERT_GT(cleaned_to(*log).value(), cleaned);
    cleaned = cleaned_to(*log).value();
  }
  std::vector<std::string> newest;
  for (int i = 0; i < keys; ++i) newest.push_back(std::to_string(2 * keys + i) + " k" + std::to_string(i) + "=2");
  EXPECT_EQ(told(), newest);
}

TEST_F(compaction_test, memory_for_less_than_a_batch_is_an_error_that_says_so) {
  std::vector<key_and_value> many;
  for (int i = 0; i < 10; ++i) many.push_back({"k" + std::to_string(i), "x"});
  write(many);
  roll();
  flush();
  limits.map_bytes = 1;
  const auto outcome = try_compact();
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, errc::too_large);
  EXPECT_NE(outcome.error().detail.find("log.cleaner.dedupe.buffer.size"), std::string::npos);
}

TEST_F(compaction_test, readers_of_old_files_go_on) {
  write({{"a", "1"}});
  write({{"a", "2"}});
  roll();
  flush();
  const auto old = read(0);
  compact();
  EXPECT_EQ(records_in(bytes_of(old)).size(), 2u);
  EXPECT_TRUE(log->is_current(old));
  EXPECT_TRUE(has_file("00000000000000000000.log.deleted")) << "it goes after file.delete.delay.ms";
  now.value += config.file_delete_delay_ms;
  ASSERT_TRUE(place_segment());
  EXPECT_FALSE(has_file("00000000000000000000.log.deleted"));
}

TEST_F(compaction_test, a_new_segment_is_read_before_the_directory_knows_it) {
  write({{"a", "1"}, {"b", "1"}});
  roll();
  write({{"a", "2"}});
  roll();
  flush();
  auto job = begin_compaction();
  ASSERT_TRUE(job);
  EXPECT_TRUE(has_file("00000000000000000000.log.cleaned"));
  log->release_files();
  EXPECT_THAT(told(), ElementsAre("1 b=1", "2 a=2"));
  const auto found = log->find_timestamp({1001}, log->log_end_offset()).run();
  ASSERT_TRUE(found && *found);
  EXPECT_EQ((*found)->at, offset{1});
  ASSERT_TRUE(place_segment());
  log->release_files();
  EXPECT_THAT(told(), ElementsAre("1 b=1", "2 a=2"));
  EXPECT_THAT(files(), Not(Contains(::testing::HasSubstr(".cleaned"))));
}

TEST_F(compaction_test, memory_for_keys_is_taken_and_given_back_by_who_may_wait) {
  write({{"a", "1"}});
  write({{"a", "2"}});
  roll();
  flush();
  auto job = compaction_job::prepare(*log, look(), limits, now);
  EXPECT_EQ(job.memory_bytes(), 0U);
  auto next = job.run(disk, 1);
  EXPECT_GT(job.memory_bytes(), 0U);
  while (next && *next != compaction_job::step::done) {
    if (*next == compaction_job::step::segment_ready) {
      ASSERT_TRUE(job.put_into(*log));
      ASSERT_TRUE(place_segment());
    }
    next = job.run(disk, 1 << 20);
  }
  ASSERT_TRUE(next);
  EXPECT_EQ(job.memory_bytes(), 0U);
  EXPECT_EQ(job.end(), offset{2});
}

TEST_F(compaction_test, a_log_that_was_cut_meanwhile_keeps_what_it_has) {
  write({{"a", "1"}});
  write({{"a", "2"}});
  roll();
  flush();
  auto job = compaction_job::prepare(*log, look(), limits, now);
  ASSERT_TRUE(log->truncate_to(offset{1}));
  auto next = job.run(disk, 1 << 20);
  while (next && *next == compaction_job::step::more) next = job.run(disk, 1 << 20);
  EXPECT_FALSE(next && *next == compaction_job::step::segment_ready && job.put_into(*log));
  job.clear(disk);
  EXPECT_THAT(told(), ElementsAre("0 a=1"));
  EXPECT_THAT(files(), Not(Contains(::testing::HasSubstr(".cleaned"))));
}

TEST_F(compaction_test, a_segment_that_retention_took_meanwhile_stays_away) {
  write({{"a", "1"}, {"b", "1"}});
  write({{"a", "2"}});
  roll();
  flush();
  auto job = compaction_job::prepare(*log, look(), limits, now);
  config.cleanup_delete = true;
  config.retention_ms = 1;
  reconfigure();
  ASSERT_TRUE(log->apply_retention(log->log_end_offset(), now));
  auto next = job.run(disk, 1 << 20);
  while (next && *next == compaction_job::step::more) next = job.run(disk, 1 << 20);
  EXPECT_FALSE(next && *next == compaction_job::step::segment_ready && job.put_into(*log));
  job.clear(disk);
  EXPECT_EQ(log->log_start_offset(), offset{3});
  EXPECT_THAT(told(), IsEmpty());
}

TEST_F(compaction_test, a_log_that_is_not_to_be_compacted_any_more_keeps_what_it_has) {
  write({{"a", "1"}});
  write({{"a", "2"}});
  roll();
  flush();
  const auto refuses = [this](auto change) {
    auto job = compaction_job::prepare(*log, look(), limits, now);
    auto next = job.run(disk, 1 << 20);
    while (next && *next == compaction_job::step::more) next = job.run(disk, 1 << 20);
    EXPECT_TRUE(next && *next == compaction_job::step::segment_ready);
    const auto before = config;
    change(config);
    reconfigure();
    const bool is_refused = !job.put_into(*log);
    job.clear(disk);
    config = before;
    reconfigure();
    return is_refused;
  };
  EXPECT_TRUE(refuses([](log_config& c) { c.cleanup_compact = false; }));
  EXPECT_TRUE(refuses([](log_config& c) { c.min_compaction_lag_ms = 60'000; }));
  EXPECT_TRUE(refuses([](log_config& c) { c.delete_retention_ms *= 2; }));
  EXPECT_THAT(told(), ElementsAre("0 a=1", "1 a=2"));
  compact();
  EXPECT_THAT(told(), ElementsAre("1 a=2"));
}

// The new segment still has the names that the next one would be written to.
TEST_F(compaction_test, the_next_cleaning_waits_for_a_worker_who_gives_a_segment_its_name) {
  write({{"a", "1"}, {"b", "1"}});
  write({{"a", "2"}});
  roll();
  flush();
  ASSERT_TRUE(begin_compaction());
  disk.set_fault_hook([](disk_operation what, const std::string&) {
    return what == disk_operation::rename ? std::optional(errc::io) : std::nullopt;
  });
  EXPECT_FALSE(place_segment());
  EXPECT_TRUE(has_unplaced_segment(*log));
  disk.set_fault_hook({});
  auto removal = log->prepare_removal(now);
  EXPECT_TRUE(has_unplaced_segment(*log)) << "a worker is at it";
  ASSERT_TRUE(removal.run(disk));
  log->removal_done(std::move(removal));
  EXPECT_FALSE(has_unplaced_segment(*log));
  EXPECT_THAT(told(), ElementsAre("1 b=1", "2 a=2"));
}

TEST_F(compaction_test, a_damaged_batch_is_an_error_and_nothing_is_written_of_it) {
  write({{"a", "1"}});
  write({{"a", "2"}});
  roll();
  flush();
  disk.flip_bit(first_log_path(), 65, 3);
  const auto outcome = try_compact();
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, errc::corrupt);
  EXPECT_THAT(files(), Not(Contains(::testing::HasSubstr(".cleaned"))));
}

TEST_F(compaction_test, where_it_was_is_known_after_a_restart) {
  write({{"a", "1"}});
  compact();
  const auto to = cleaned_to(*log);
  close();
  open_options options;
  options.directory = dir;
  options.config = std::make_shared<const log_config>(config);
  options.clean_shutdown = true;
  options.now = now;
  options.cleaned_to = to;
  log = *partition_log::open(disk, options);
  EXPECT_EQ(cleaned_to(*log), offset{1});
  EXPECT_EQ(look().dirty_bytes, 0u);
  write({{"a", "2"}});
  ASSERT_TRUE(log->truncate_to(offset{0}));
  EXPECT_EQ(cleaned_to(*log), offset{0}) << "what comes now was never cleaned";
}

// An epoch whose records have all gone began somewhere all the same: followers are told where others ended.
TEST_F(compaction_test, leader_epochs_survive_with_a_crash) {
  for (int epoch = 1; epoch <= 4; ++epoch) {
    ASSERT_TRUE(append(batch_of({{"a", "1"}, {"a", "2"}}), append_origin::client, epoch).ok());
  }
  compact();
  const auto before = log->epochs();
  EXPECT_EQ(before.entries().size(), 4u);
  log.reset();
  disk.crash(crash_kind::power);
  open();
  EXPECT_EQ(log->epochs(), before);
  EXPECT_THAT(told(), ElementsAre("7 a=2"));
}

TEST_F(compaction_test, the_remaining_batches_show_where_each_leader_epoch_starts) {
  for (write_epoch = 1; write_epoch <= 3; ++write_epoch) {
    for (const char* value : {"1", "2", "3"}) write({{"a", value}});
    compact();
  }
  leader_epochs copied;
  for (const auto& bytes : batches()) {
    const protocol::batch_view batch(bytes);
    copied.assign(batch.leader_epoch(), batch.base_offset());
  }
  EXPECT_EQ(copied, log->epochs());
  EXPECT_THAT(told(), ElementsAre("8 a=3"));
}

}  // namespace jackdaw::log
