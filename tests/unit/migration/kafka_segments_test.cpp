// Opening partition files in the states that Kafka leaves and Jackdaw does not.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "unit/log/log_fixture.hpp"

namespace jackdaw::log {
namespace {

using ::testing::ElementsAre;
using ::testing::SizeIs;

class kafka_segments : public log_fixture {
 protected:
  std::string path_of(int base, const char* suffix) const { return fmt::format("{}/{:020}{}", dir, base, suffix); }
  void write(const std::string& path, bytes_view content) { ASSERT_TRUE(replace_file(disk, path, content, true)); }
  void resize(const std::string& path, std::uint64_t size) {
    ASSERT_TRUE(disk.open(path, open_mode::create).value()->truncate(size));
  }
  void mark_imported(const uuid& id, int last_base) {
    write("/data/imported-logs", as_bytes(imported_log_line("t-0", id, offset{last_base})));
  }
  // One record per batch, with empty indexes.
  void write_segment(int base, const std::vector<int>& offsets, int epoch = 1) {
    std::vector<std::byte> content;
    for (const int at : offsets) {
      auto batch = make_batch({{std::to_string(at), 1000 + at}});
      store_be<std::int64_t>(batch.data(), at);
      store_be<std::int32_t>(batch.data() + protocol::batch_prefix_bytes, epoch);
      content.insert(content.end(), batch.begin(), batch.end());
    }
    write(path_of(base, ".log"), content);
    write(path_of(base, ".index"), {});
    write(path_of(base, ".timeindex"), {});
  }
};

TEST_F(kafka_segments, an_index_entry_for_several_batches_is_kept) {
  write_segment(0, {0, 1, 2, 3, 4, 5, 6, 7, 8, 9});
  std::vector<std::byte> entry(8);
  store_be<std::uint32_t>(entry.data(), 9);
  store_be(entry.data() + 4, static_cast<std::uint32_t>(size_of(first_log_path()) / 10 * 3));
  write(path_of(0, ".index"), entry);
  open(false, true, offset{10});
  for (int at = 0; at < 10; ++at) EXPECT_THAT(read_all(at, 100), SizeIs(10 - at));
  close();
  EXPECT_EQ(disk.content(path_of(0, ".index")), entry);
}

TEST_F(kafka_segments, preallocated_files_are_trimmed_after_a_kill) {
  write_segment(0, {0, 1, 2, 3});
  for (const char* suffix : {".log", ".index", ".timeindex"}) resize(path_of(0, suffix), 240'000);
  write(dir + "/leader-epoch-checkpoint", {});
  config.preallocate = true;
  open();
  EXPECT_EQ(report.detail, "");
  EXPECT_THAT(read_all(), SizeIs(4));
  close();
  for (const char* suffix : {".log", ".index", ".timeindex"}) EXPECT_LT(size_of(path_of(0, suffix)), 1000u);
}

TEST_F(kafka_segments, an_untrimmed_time_index_does_not_expire_its_segment) {
  write_segment(0, {0});
  write_segment(1, {1});
  resize(path_of(0, ".timeindex"), 1200);
  config.retention_ms = 9500;
  open(false, true, offset{2});
  EXPECT_FALSE(log->apply_retention(offset{2}, now).value());
}

TEST_F(kafka_segments, a_missing_time_index_is_rebuilt) {
  put(1, "newest", 5000);
  for (int i = 0; i < 10; ++i) put(1);
  close();
  ASSERT_TRUE(disk.remove(path_of(0, ".timeindex")));
  open(false, true, offset{11});
  EXPECT_TRUE(log->find_timestamp({4000}, offset{11}).run().value().has_value());
}

TEST_F(kafka_segments, gaps_and_empty_segments_keep_records_and_epochs_without_compaction) {
  write_segment(0, {});
  write_segment(2, {3});
  write_segment(5, {});
  write_segment(7, {7}, 2);
  write_segment(9, {9}, 3);
  write_segment(12, {});
  mark_imported(topic, 12);
  const std::string epochs = "0\n3\n1 0\n2 7\n3 9\n";
  write(dir + "/leader-epoch-checkpoint", as_bytes(epochs));
  config.retention_ms = 1000;
  for (const bool is_clean : {true, false}) {
    open(false, is_clean, offset{12});
    EXPECT_EQ(report.detail, "");
    EXPECT_EQ(log->log_end_offset(), offset{12});
    EXPECT_EQ(log->epochs().encode(), epochs);
  }
  put(1, "new", now.value, 3);
  disk.set_cached(false);
  EXPECT_THAT(values(read_all()), ElementsAre("3", "7", "9", "new0"));
  EXPECT_TRUE(log->apply_retention(offset{13}, now).value());
  EXPECT_THAT(values(read_all()), ElementsAre("new0"));
}

TEST_F(kafka_segments, a_gap_is_a_loss_unless_it_was_imported) {
  const auto recovered = [this](int recovery_point) {
    write_segment(0, {1});
    write_segment(5, {5});
    open(false, false, offset{recovery_point});
    auto all = values(read_all());
    close();
    return all;
  };
  EXPECT_THAT(recovered(5), ElementsAre("1"));
  mark_imported(topic, 4);
  EXPECT_THAT(recovered(5), ElementsAre("1"));
  mark_imported(uuid{7, 7}, 5);
  EXPECT_THAT(recovered(5), ElementsAre("1"));
  ASSERT_TRUE(disk.remove_all(dir) && disk.create_directory(dir));
  mark_imported(topic, 5);
  EXPECT_THAT(recovered(0), ElementsAre("1", "5"));
}

TEST_F(kafka_segments, a_segment_that_ends_before_its_index_is_not_a_compaction_gap) {
  put(1, "a", 1000);
  const auto size = size_of(first_log_path());
  put(1, "b", 2000);
  ASSERT_TRUE(log->roll(now));
  close();
  resize(first_log_path(), size);
  mark_imported(topic, 2);
  open(false, true, offset{2});
  EXPECT_TRUE(report.damaged_below_recovery_point);
}

TEST_F(kafka_segments, an_indexed_empty_transaction_does_not_end_the_transaction_index) {
  put(1);
  ASSERT_TRUE(append(make_marker(0, 0, false), append_origin::coordinator).ok());
  ASSERT_TRUE(append(make_batch(1, "v", 1000, from_producer(0, 0, 0, true))).ok());
  ASSERT_TRUE(append(make_marker(0, 0, false), append_origin::coordinator).ok());
  close();
  ASSERT_TRUE(disk.remove(path_of(4, ".snapshot")) && disk.remove(path_of(0, ".txncrc")));
  std::vector<std::byte> index(68);
  for (const auto& [position, value] : {std::pair{10, 1}, {18, 1}, {26, 2}, {44, 2}, {52, 3}, {60, 4}})
    store_be<std::int64_t>(index.data() + position, value);
  write(path_of(0, ".txnindex"), index);
  open(false, true, offset{4});
  EXPECT_EQ(disk.content(path_of(0, ".txnindex")), index);
}

TEST_F(kafka_segments, old_message_formats_are_rejected_and_not_truncated) {
  for (const int magic : {0, 1}) {
    write_segment(0, {0});
    auto content = disk.content(first_log_path());
    protocol::legacy_message message;
    message.magic = static_cast<std::int8_t>(magic);
    protocol::append_legacy_message(message, content);
    write(first_log_path(), content);
    const auto opened = try_open(false, magic == 0, offset{0}, offset{0});
    ASSERT_FALSE(opened);
    EXPECT_EQ(opened.error().code, errc::unsupported);
    EXPECT_EQ(disk.content(first_log_path()), content);
  }
}

}  // namespace
}  // namespace jackdaw::log
