// retention.ms counts from the arrival of records whose timestamps were already old.
#include "jackdaw/log/arrivals.hpp"

#include "compaction_fixture.hpp"
#include "jackdaw/log/outlook.hpp"

namespace jackdaw::log {
namespace {

constexpr std::int64_t minute_ms = 60'000;
constexpr std::int64_t day_ms = 1440 * minute_ms;

class arrivals : public compaction_fixture {
 protected:
  arrivals() {
    config.cleanup_delete = true;
    config.retention_ms = 7 * day_ms;
    reconfigure();
    now = {1000 * day_ms};
  }

  append_outcome try_produce(std::int64_t age_ms) {
    protocol::batch_builder builder({});
    protocol::new_record record;
    record.key = record.value = as_bytes(std::string_view("k"));
    record.timestamp = subtract_ms(now, age_ms);
    builder.add(record);
    const auto built = builder.finish();
    std::vector<std::byte> batch(built->bytes().begin(), built->bytes().end());
    return log->append(batch, {.epoch = leader_epoch{1}, .now = add_ms(now, clock_error_ms), .arrival = now}, scratch);
  }
  void produce(std::int64_t age_ms) { ASSERT_TRUE(try_produce(age_ms).ok()); }
  // The log start offset after a retention check.
  std::int64_t start_after(std::int64_t ms) {
    now = add_ms(now, ms);
    auto job = log->prepare_retention(log->log_end_offset(), add_ms(now, clock_error_ms), now);
    EXPECT_TRUE(job.run(disk) && log->retention_done(job));
    return log->log_start_offset().value();
  }
  void restart(crash_kind kind) {
    log.reset();
    disk.crash(kind);
    open();
  }
  std::string file() const { return dir + "/arrival-times"; }

  std::int64_t clock_error_ms = 0;
};

TEST_F(arrivals, a_backfill_is_retained_for_the_period_and_no_longer) {
  produce(30 * day_ms);
  EXPECT_EQ(outlook_job(*log, offset{1}, now).run(disk)->oldest.goes_at, add_ms(now, 7 * day_ms + 1));
  EXPECT_EQ(start_after(7 * day_ms), 0);
  EXPECT_EQ(read_all().size(), 1U);
  EXPECT_EQ(start_after(2 * minute_ms), 1);
}

TEST_F(arrivals, a_topic_can_count_from_the_timestamps) {
  produce(30 * day_ms);
  config.retention_from_arrival = false;
  reconfigure();
  EXPECT_EQ(start_after(0), 1);
}

TEST_F(arrivals, current_timestamps_store_nothing) {
  produce(1000);
  EXPECT_FALSE(disk.exists(file()));
  EXPECT_EQ(start_after(7 * day_ms), 1);
}

TEST_F(arrivals, restarts_neither_lose_nor_reset_the_time) {
  produce(30 * day_ms);
  restart(crash_kind::process);
  EXPECT_EQ(start_after(3 * day_ms), 0);
  flush();
  restart(crash_kind::worst);
  EXPECT_EQ(start_after(4 * day_ms), 0);
  EXPECT_EQ(start_after(2 * minute_ms), 1);
}

TEST_F(arrivals, compaction_keeps_the_time) {
  produce(30 * day_ms);
  produce(30 * day_ms);
  now = add_ms(now, 3 * day_ms);
  compact();
  EXPECT_EQ(start_after(4 * day_ms), 0);
  EXPECT_EQ(start_after(2 * minute_ms), 2);
}

TEST_F(arrivals, a_copy_has_the_time_of_its_source) {
  auto batch = make_batch(1, "v", 1000);
  const append_options copied{.epoch = leader_epoch{1},
                              .now = now,
                              .origin = append_origin::replication,
                              .arrival = subtract_ms(now, 6 * day_ms)};
  ASSERT_TRUE(log->append(batch, copied, scratch).ok());
  EXPECT_EQ(start_after(day_ms), 0);
  EXPECT_EQ(start_after(1), 1);
}

TEST_F(arrivals, a_wrong_local_clock_has_no_effect) {
  for (const std::int64_t error_ms : {-30 * day_ms, 30 * day_ms}) {
    clock_error_ms = error_ms;
    const auto start = log->log_start_offset().value();
    produce(60 * day_ms);
    EXPECT_EQ(start_after(0), start);
    EXPECT_EQ(start_after(7 * day_ms), start);
    EXPECT_EQ(start_after(2 * minute_ms), start + 1);
  }
}

TEST_F(arrivals, a_time_in_the_future_does_not_retain_later_records) {
  now = add_ms(now, 300 * day_ms);
  produce(300 * day_ms);
  now = subtract_ms(now, 300 * day_ms);
  restart(crash_kind::process);
  roll();
  produce(0);
  EXPECT_LT(late_arrival(*log, offset{1}, offset{2}), add_ms(now, day_ms));
  EXPECT_EQ(start_after(8 * day_ms), 2);
}

TEST_F(arrivals, lowering_the_retention_deletes_a_backfill_without_delay) {
  produce(30 * day_ms);
  config.retention_ms = 1;
  reconfigure();
  EXPECT_EQ(start_after(2), 1);
}

TEST_F(arrivals, a_corrupt_file_counts_from_the_restart) {
  produce(30 * day_ms);
  ASSERT_TRUE(replace_file(disk, file(), as_bytes(std::string_view("0\n1\n0 5\n1\n")), true));
  restart(crash_kind::process);
  EXPECT_EQ(start_after(7 * day_ms), 0);
  restart(crash_kind::process);
  EXPECT_EQ(start_after(1), 1);
}

TEST_F(arrivals, an_append_fails_if_its_time_cannot_be_stored) {
  disk.set_fault_hook([this](disk_operation, const std::string& path) {
    return path == file() ? std::optional(errc::no_space) : std::nullopt;
  });
  EXPECT_EQ(try_produce(30 * day_ms).error, append_error::kafka_storage_error);
  disk.set_fault_hook({});
  produce(30 * day_ms);
  restart(crash_kind::process);
  EXPECT_EQ(start_after(day_ms), 0);
  EXPECT_EQ(read_all().size(), 1U);
}

TEST_F(arrivals, a_long_stream_of_late_records_keeps_a_small_file) {
  constexpr std::int64_t count = 2000;
  constexpr std::int64_t step_ms = 10 * minute_ms;
  for (std::int64_t i = 0; i < count; ++i, now = add_ms(now, step_ms)) produce(day_ms);
  EXPECT_LE(size_of(file()), 8192U);
  for (std::int64_t i = 0; i < count; ++i) {
    const auto age_ms = (count - i) * step_ms;
    const auto error_ms = late_arrival(*log, offset{i}, offset{i + 1})->value - (now.value - age_ms);
    ASSERT_TRUE(error_ms >= 0 && error_ms <= minute_ms + age_ms / 32) << i << ' ' << error_ms;
  }
}

}  // namespace
}  // namespace jackdaw::log
