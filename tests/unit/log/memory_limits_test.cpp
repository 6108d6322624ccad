// Work on a log needs memory neither for the number of its offsets nor for the decompressed size of its records.
#include "compaction_fixture.hpp"
#include "jackdaw/log/batch_check.hpp"
#include "jackdaw/log/corruption_scan.hpp"
#include "support/peak_memory.hpp"

namespace jackdaw::log {
namespace {

using jackdaw::testing::peak_memory_of;
using protocol::codec;

protocol::batch_options compressed_with(codec type) {
  protocol::batch_options options;
  options.compression.type = type;
  return options;
}

class memory_limits : public compaction_fixture {
 protected:
  static constexpr std::size_t large_bytes = 24 << 20;
  static constexpr std::size_t allowed_bytes = 22 << 20;

  memory_limits() {
    config.max_message_bytes = 2 * large_bytes;
    reconfigure();
  }

  // Returns the memory of the validation.
  std::size_t write_large(std::vector<std::byte> batch) {
    append_options how;
    how.now = now;
    batch_check check(batch, how, config);
    const auto peak = peak_memory_of([&] { check.run(); });
    EXPECT_TRUE(log->append(check, how, scratch).ok());
    return peak;
  }

  const std::string large = std::string(large_bytes, 'z');
};

TEST_F(memory_limits, the_key_map_is_sized_by_keys) {
  std::vector<key_and_value> updates;
  for (int i = 0; i < 20'000; ++i) updates.emplace_back(std::to_string(i % 100), "v");
  for (int i = 0; i < 5; ++i) write(updates);
  roll();
  flush();
  auto job = compaction_job::prepare(*log, look(), limits, now);
  while (job.so_far().keys == 0) ASSERT_TRUE(job.run(disk, 1 << 20));
  EXPECT_EQ(job.so_far().keys, 100U);
  EXPECT_LE(job.memory_bytes(), 16'384U);
}

TEST_F(memory_limits, large_compressed_records_are_validated_and_found_by_timestamp) {
  for (const codec c : {codec::gzip, codec::snappy, codec::lz4, codec::zstd}) {
    const auto timestamp = 1000 * static_cast<std::int64_t>(c);
    EXPECT_LT(write_large(batch_of({{"a", large}, {"b", "1"}}, compressed_with(c), timestamp)), allowed_bytes);
    const auto find = [&] {
      const auto found = log->find_timestamp({timestamp + 1}, log->log_end_offset()).run();
      EXPECT_EQ(found.value().value().at, log->log_end_offset() - 1);
    };
    EXPECT_LT(peak_memory_of(find), allowed_bytes) << protocol::name_of(c);
  }
}

TEST_F(memory_limits, large_records_are_recompressed) {
  config.compression_type = compression_policy::zstd;
  reconfigure();
  EXPECT_LT(write_large(batch_of({{"a", large}}, compressed_with(codec::lz4))), allowed_bytes);
  EXPECT_TRUE(contents() == std::vector<keyed_record>({{0, "a", large, 1000}}));
}

TEST_F(memory_limits, recompression_stops_at_the_size_limit) {
  config.compression_type = compression_policy::none;
  config.max_message_bytes = 1 << 20;
  auto batch = batch_of({{"a", large}}, compressed_with(codec::lz4));
  batch_check check(batch, {}, config);
  EXPECT_LT(peak_memory_of([&] { check.run(); }), allowed_bytes);
  EXPECT_EQ(check.outcome().error, append_error::message_too_large);
}

TEST_F(memory_limits, large_compressed_batches_are_compacted) {
  const std::string long_key = large.substr(0, 100'003);
  write({{"deleted", "0"}, {long_key, "0"}});
  write_large(batch_of({{"a", "1"}, {"b", large}, {"deleted", std::nullopt}, {"c", large}, {long_key, "1"}},
                       compressed_with(codec::zstd)));
  write({{"a", "2"}, {"c", "2"}});
  roll();
  flush();
  EXPECT_LT(peak_memory_of([&] { compact(); }), allowed_bytes);
  std::vector<keyed_record> expected{{3, "b", large, 1001},
                                     {4, "deleted", {}, 1002},
                                     {6, long_key, "1", 1004},
                                     {7, "a", "2", 1000},
                                     {8, "c", "2", 1001}};
  EXPECT_TRUE(contents() == expected);

  now = add_ms(now, config.delete_retention_ms);
  write({{"d", "3"}});
  roll();
  compact();
  expected.erase(expected.begin() + 1);
  expected.push_back({9, "d", "3", 1000});
  EXPECT_TRUE(contents() == expected);
}

TEST_F(memory_limits, recovery_does_not_hold_a_large_batch) {
  write({{"a", large}});
  write({{"b", "1"}});
  disk.crash(crash_kind::process);
  EXPECT_LT(peak_memory_of([&] { open(); }), allowed_bytes);
  EXPECT_TRUE(contents() == std::vector<keyed_record>({{0, "a", large, 1000}, {1, "b", "1", 1000}}));
}

TEST_F(memory_limits, a_corrupt_length_costs_no_memory) {
  write({{"a", "1"}});
  write({{"b", large}});
  roll();
  flush();
  std::array<std::byte, 4> length{};
  store_be(length.data(), static_cast<std::int32_t>(large_bytes));
  const bytes_view parts[] = {length};
  const auto segment = disk.open(first_log_path(), open_mode::write_existing).value();
  ASSERT_TRUE(segment->write_at(parts, protocol::batch_field::length));
  EXPECT_LT(peak_memory_of([&] { EXPECT_EQ(try_compact().error().code, errc::corrupt); }), allowed_bytes);
  auto scan = corruption_scan::prepare(*log, disk, offset{0});
  EXPECT_LT(peak_memory_of([&] { EXPECT_TRUE(scan->run(UINT32_MAX).value()); }), allowed_bytes);
  EXPECT_EQ(scan->damage().ranges.size(), 1U);
}

}  // namespace
}  // namespace jackdaw::log
