#include "jackdaw/log/marker_lookup.hpp"

#include "jackdaw/protocol/transaction_marker.hpp"
#include "log_fixture.hpp"

namespace jackdaw::log {
namespace {

class marker_lookups : public log_fixture {
 protected:
  void write() { ASSERT_TRUE(append(make_batch(1, "v", 1000, from_producer(7, 0, sequence++, true))).ok()); }
  void commit(std::int64_t time, const std::string& partitions = "") {
    const protocol::marker_fields fields{producer_id{7}, producer_epoch{0}, 0, true, as_bytes(partitions)};
    ASSERT_TRUE(append(protocol::encode_marker(fields, timestamp_ms{time}), append_origin::coordinator).ok());
  }
  void fill_segments() {
    small_segments();
    for (int i = 0; i < 20; ++i) put(10);
    flush();
  }
  void delete_old_segments() {
    log->high_watermark_moved(log->log_end_offset());
    ASSERT_TRUE(log->move_log_start(log->log_end_offset() - 1));
    ASSERT_TRUE(log->apply_retention(log->log_end_offset(), now));
  }
  producer_description producer() { return log->describe_producers().at(0); }
  marker_history previous() { return find_previous_marker(*log, producer(), 1000)(disk).value(); }
  logged_marker last() { return find_last_marker(*log, producer())(disk).value().last.value(); }

  std::int32_t sequence = 0;
};

TEST_F(marker_lookups, return_the_last_marker_as_it_was_sent) {
  config.message_timestamp_log_append_time = true;
  config.max_message_bytes = 300;
  reconfigure();
  write();
  EXPECT_TRUE(previous().is_first_of_epoch);
  commit(2000);
  write();
  const std::string partitions(400, 'p');
  commit(2001, partitions);
  fill_segments();
  EXPECT_EQ(last().timestamp, timestamp_ms{2001});
  EXPECT_EQ(as_text(last().partitions), partitions);
  EXPECT_EQ(find_last_marker(*log, producer_id{7}, timestamp_ms{0})(disk).value().last.value().at, offset{3});
  write();
  EXPECT_FALSE(previous().is_first_of_epoch);
  EXPECT_EQ(previous().last.value().timestamp, timestamp_ms{2001});
}

TEST_F(marker_lookups, report_whether_the_last_marker_raised_the_epoch) {
  const auto expired = [this] { return find_last_marker(*log, producer_id{7}, timestamp_ms{0})(disk).value().last; };
  write();
  commit(2000);
  EXPECT_FALSE(last().raises_epoch);
  EXPECT_FALSE(expired().value().raises_epoch);
  write();
  const protocol::marker_fields fields{producer_id{7}, producer_epoch{1}, 0, true};
  ASSERT_TRUE(append(protocol::encode_marker(fields, timestamp_ms{2001}), append_origin::coordinator).ok());
  EXPECT_TRUE(last().raises_epoch);
  EXPECT_TRUE(expired().value().raises_epoch);
}

TEST_F(marker_lookups, find_nothing_in_a_log_that_was_never_written) {
  const auto found = find_last_marker(*log, producer_id{7}, timestamp_ms{0})(disk).value();
  EXPECT_FALSE(found.last);
  EXPECT_TRUE(found.is_whole_log);
}

TEST_F(marker_lookups, do_not_depend_on_the_timestamps_of_a_snapshot) {
  now = timestamp_ms{60'000};
  write();
  commit(2000);
  fill_segments();
  close();
  open(false, true);
  ASSERT_EQ(producer().last_timestamp, now);
  EXPECT_EQ(last().timestamp, timestamp_ms{2000});
  EXPECT_EQ(last().commits, true);
  write();
  close();
  open(false, true);
  EXPECT_EQ(previous().started_at, timestamp_ms{1000});
}

TEST_F(marker_lookups, know_the_time_of_a_marker_that_is_no_longer_local) {
  now = timestamp_ms{2001};
  write();
  commit(2000);
  fill_segments();
  delete_old_segments();
  EXPECT_EQ(last().timestamp, timestamp_ms{2000});
  EXPECT_FALSE(last().commits.has_value());
  write();
  EXPECT_FALSE(previous().is_whole_log);
  EXPECT_EQ(previous().last.value().timestamp, timestamp_ms{2000});
}

}  // namespace
}  // namespace jackdaw::log
