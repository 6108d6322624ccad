// Corrupt batches are found although they are in the page cache: by fetches, directory moves, the scrub and the
// comparison of replicas.
#include <gmock/gmock.h>

#include "damaged_replicas.hpp"
#include "log_moves_fixture.hpp"
#include "metrics_text.hpp"

namespace jackdaw::testing {
namespace {

class corruption_detection : public log_moves {
 protected:
  static constexpr std::string_view rate_key = "jackdaw.scrub.bytes.per.second";
  static constexpr std::size_t value_bytes = 70'000;  // more than the smallest step

  void write_batches(int count) {
    ASSERT_EQ(create_topic(b, "t"), error_code::none);
    for (int i = 0; i < count; ++i)
      ASSERT_EQ(produce(b, "t", 0, {std::string(value_bytes, 'x')}).error_code, error_code::none);
    directory = where(b, "t").now.directory;
    segment = directory + "/t-0/00000000000000000000.log";
    batch_bytes = b.disk->file_size(segment).value() / static_cast<std::uint64_t>(count);
  }
  void corrupt_batch(std::uint64_t number) { b.disk->flip_bit(segment, number * batch_bytes + 100, 0); }
  void restart() {
    b.stop();
    b.start();
  }
  void set_rate(std::string_view rate) { ASSERT_EQ(alter(b, broker_type, "", rate_key, rate), error_code::none); }
  void pass_seconds(int count) {
    for (int i = 0; i < count; ++i) b.advance(1000);
  }
  bool has_logged(std::string_view text) {
    return std::ranges::any_of(b.said_by, [text](const auto& component) {
      return std::ranges::any_of(component.second,
                                 [text](std::string_view line) { return line.find(text) != line.npos; });
    });
  }
  std::uint64_t scrubbed_bytes() {
    double sum = 0;
    const auto all = gather_metrics(b);
    for (const auto& sample : all.of(metrics::metric::scrubbed_bytes)) sum += sample.value;
    return static_cast<std::uint64_t>(sum);
  }
  bool has_completed_pass() { return !told_metrics(b, {"jackdaw_scrub_last_completion_time_seconds"}).empty(); }

  test_broker b{2, settings()};
  std::string directory;
  std::string segment;
  std::uint64_t batch_bytes = 0;
};

TEST_F(corruption_detection, a_fetch_verifies_cached_bytes_of_an_earlier_process) {
  write_batches(3);
  restart();
  corrupt_batch(1);
  const auto response = b.call<protocol::fetch_response>(fetch_version, fetch_request("t", 0, 1));
  EXPECT_EQ(response.responses.at(0).partitions.at(0).error_code, error_code::corrupt_message);
}

TEST_F(corruption_detection, only_the_first_consumer_of_old_data_needs_a_worker) {
  write_batches(3);
  restart();
  b.hold_reads();
  const auto first = b.send(b.connect(0), fetch_version, fetch_request("t", 0, 0));
  EXPECT_FALSE(first->arrived);
  b.release_workers();
  ASSERT_TRUE(first->arrived);
  b.hold_reads();
  ASSERT_EQ(read_all(b, "t", 0).size(), 3U);
  produce(b, "t", 0, {"new"});
  EXPECT_EQ(read_all(b, "t", 0, 3), std::vector<std::string>{"3:new"});
  b.release_workers();
}

TEST_F(corruption_detection, a_directory_move_stops_at_a_corrupt_batch) {
  write_batches(3);
  restart();
  corrupt_batch(1);
  ASSERT_EQ(move(b, other(directory), "t"), error_code::none);
  pass_seconds(5);
  EXPECT_TRUE(has_logged("the batch at offset 1 is corrupt"));
  EXPECT_EQ(where(b, "t").now.directory, directory);
}

TEST_F(corruption_detection, the_cleaner_reports_a_corrupt_batch) {
  write_batches(3);
  set_rate("0");
  corrupt_batch(1);
  ASSERT_EQ(alter(b, topic_type, "t", "segment.ms", "1000"), error_code::none);
  pass_seconds(2);
  produce(b, "t", 0, {"rolls"});
  ASSERT_EQ(alter(b, topic_type, "t", "cleanup.policy", "compact"), error_code::none);
  pass_seconds(60);
  EXPECT_TRUE(has_logged("Corrupt log detected (partition=t-0 offset=1 "));
}

TEST_F(corruption_detection, the_scrub_verifies_a_single_replica_that_no_request_has_opened) {
  write_batches(3);
  b.set("log.initial.task.delay.ms=3600000");
  restart();
  corrupt_batch(1);
  pass_seconds(35);
  EXPECT_TRUE(has_logged("Corrupt log detected (partition=t-0 offset=1 "));
  EXPECT_EQ(scrubbed_bytes(), 3 * batch_bytes);
}

TEST_F(corruption_detection, a_single_replica_corrects_a_leader_epoch_and_keeps_its_records) {
  write_batches(3);
  const auto original = b.disk->content(segment);
  b.disk->flip_bit(segment, batch_bytes + protocol::batch_field::leader_epoch, 4);
  pass_seconds(65);
  EXPECT_TRUE(has_logged("Corrupt log repaired (partition=t-0 offset=1): corrected the leader epoch"));
  EXPECT_TRUE(b.disk->content(segment) == original);
  EXPECT_EQ(read_all(b, "t", 0).size(), 3U);
}

TEST_F(corruption_detection, the_scrub_can_be_disabled_and_rests_after_a_pass) {
  write_batches(3);
  set_rate("0");
  pass_seconds(65);
  EXPECT_EQ(scrubbed_bytes(), 0U);
  set_rate("1000000");
  pass_seconds(200);
  EXPECT_EQ(scrubbed_bytes(), 3 * batch_bytes);
  restart();
  pass_seconds(65);
  EXPECT_EQ(scrubbed_bytes(), 0U);
  EXPECT_TRUE(has_completed_pass());
  b.advance(86'400'000);
  pass_seconds(65);
  EXPECT_EQ(scrubbed_bytes(), 3 * batch_bytes);
  EXPECT_FALSE(has_logged("Corrupt log detected"));
}

TEST_F(corruption_detection, the_scrub_keeps_its_rate_and_resumes_after_a_restart) {
  write_batches(20);
  set_rate("7100");  // a batch in ten seconds
  pass_seconds(135);
  EXPECT_NEAR(static_cast<double>(scrubbed_bytes()) / static_cast<double>(batch_bytes), 11, 1);
  EXPECT_FALSE(has_completed_pass());
  restart();
  pass_seconds(200);
  EXPECT_TRUE(has_completed_pass());
  EXPECT_GE(scrubbed_bytes(), 8 * batch_bytes);
  EXPECT_LE(scrubbed_bytes(), 14 * batch_bytes);
}

TEST_F(corruption_detection, the_scrub_reports_an_unreadable_log_as_corrupt) {
  write_batches(1);
  b.disk->set_fault_hook([this](disk_operation what, const std::string& path) {
    return what == disk_operation::read && path == segment ? std::optional(errc::io) : std::nullopt;
  });
  pass_seconds(35);
  b.disk->set_fault_hook(nullptr);
  EXPECT_TRUE(has_logged("Scrub failed to read a log (partition=t-0)"));
  EXPECT_TRUE(has_logged("Corrupt log detected (partition=t-0 offset=0 "));
}

class unscrubbed_replicas : public damaged_replicas {
 protected:
  unscrubbed_replicas() : damaged_replicas({"jackdaw.scrub.bytes.per.second=0"}) {}
};

TEST_P(unscrubbed_replicas, the_comparison_reports_its_own_checksum_mismatch) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{1}); }));
  cluster.disk(n3).flip_bit("/data/t-0/00000000000000000000.log", 65, 0);
  const auto has_report = ::testing::Contains(::testing::HasSubstr("Corrupt log detected (partition=t-0 offset=0 "));
  const auto is_reported = [&] { return ::testing::Value(cluster.said(n3), has_report); };
  EXPECT_TRUE(cluster.run_until(is_reported, std::chrono::minutes(2)));
}

INSTANTIATE_TEST_SUITE_P(seeds, unscrubbed_replicas, ::testing::Range<std::uint64_t>(1, 3));

}  // namespace
}  // namespace jackdaw::testing
