#include "jackdaw/migration/log_scan.hpp"

#include "jackdaw/protocol/legacy_records.hpp"
#include "state_fixture.hpp"

namespace jackdaw::migration {
namespace {

using ::testing::HasSubstr;

class kafka_log_scan : public state_fixture {
 protected:
  static std::string at(int base, std::string_view value, protocol::compression compression = {}) {
    protocol::batch_options options;
    options.base_offset = offset{base};
    options.leader_epoch = leader_epoch{4};
    options.compression = compression;
    return batch({}, as_bytes(value), options);
  }
  void segment(int base, std::string_view content, std::string_view suffix = ".log") {
    write(fmt::format("/data/t-0/{:020}{}", base, suffix), content);
  }
  // The values and the log end, or the error.
  std::string scan(int from = 0) {
    std::string values;
    const auto range = scan_log(disk, "/data/t-0", offset{from}, [&values](const auto&, const auto& record) {
      values += as_text(*record.value);
      return result<void>{};
    });
    if (!range) return range.error().detail;
    EXPECT_EQ(find_log_end(disk, "/data/t-0").value(), range->end);
    return fmt::format("{} {}/{}", values, range->end.epoch.value(), range->end.end_offset.value());
  }
};

TEST_F(kafka_log_scan, reads_gaps_compression_legacy_messages_and_an_empty_active_segment) {
  protocol::legacy_message message;
  message.value = as_bytes("a");
  std::vector<std::byte> legacy;
  protocol::append_legacy_message(message, legacy);
  segment(0, std::string(as_text(legacy)) + at(3, "b", {protocol::codec::zstd}));
  segment(5, at(6, "c") + at(7, "d"));
  segment(9, "");
  EXPECT_EQ(scan(), "abcd 4/9");
  EXPECT_EQ(scan(7), "d 4/9");
  EXPECT_EQ(scan(9), " 4/9");
}

TEST_F(kafka_log_scan, reads_batches_that_exceed_its_buffer) {
  const std::string large(300'000, 'x');
  segment(0, at(0, "a") + at(1, large) + at(2, large) + at(3, "b"));
  EXPECT_TRUE(scan() == "a" + large + large + "b 4/4");
}

TEST_F(kafka_log_scan, ignores_a_torn_tail_only_after_an_unclean_shutdown) {
  const auto last = at(1, "b");
  for (std::size_t size = 0; size + 1 < last.size(); ++size) {
    segment(0, at(0, "a") + last.substr(0, size));
    EXPECT_EQ(scan(), "a 4/1");
    segment(0, at(0, "a") + last.substr(0, size) + std::string(200, '\0'));
    EXPECT_EQ(scan(), "a 4/1");
  }
  write("/data/.kafka_cleanshutdown");
  EXPECT_THAT(scan(), HasSubstr("file=/data/t-0/00000000000000000000.log position=69 offset=1"));
}

TEST_F(kafka_log_scan, rejects_damage_before_a_valid_batch) {
  for (std::size_t i = 0; i < at(1, "b").size(); ++i) {
    if (i >= protocol::batch_field::leader_epoch && i < protocol::batch_field::magic) continue;  // no CRC covers it
    auto damaged = at(1, "b");
    damaged[i] = static_cast<char>(damaged[i] ^ 0x10);
    segment(0, at(0, "a") + damaged + at(2, "c"));
    EXPECT_THAT(scan(), HasSubstr("Corrupt Kafka log")) << i;
  }
  segment(0, at(0, "a") + "torn");
  segment(2, at(2, "c"));
  EXPECT_THAT(scan(), HasSubstr("Corrupt Kafka log"));
}

TEST_F(kafka_log_scan, completes_or_ignores_an_interrupted_compaction) {
  segment(0, at(0, "a"));
  segment(1, at(1, "b") + at(2, "c"));
  segment(3, at(3, "d"));
  segment(0, at(2, "c"), ".log.swap");
  segment(4, at(4, "x"), ".log.deleted");
  EXPECT_EQ(scan(), "cd 4/4");
  segment(0, "", ".timeindex.cleaned");
  EXPECT_EQ(scan(), "abcd 4/4");
}

TEST_F(kafka_log_scan, finds_the_end_with_a_correct_or_wrong_index) {
  segment(0, at(0, "a") + at(1, "b") + at(2, "c"));
  for (const int position : {0, 69, 70, 250}) {
    segment(0, std::string(7, '\0') + static_cast<char>(position), ".index");
    EXPECT_EQ(scan(), "abc 4/3");
  }
}

}  // namespace
}  // namespace jackdaw::migration
