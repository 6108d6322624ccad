#include "jackdaw/log/batch_check.hpp"

#include "append_validation.hpp"
#include "log_fixture.hpp"

namespace jackdaw::log {

using batch_checks = log_fixture;

TEST_F(batch_checks, a_small_batch_that_unpacks_to_much_is_checked_apart_from_its_log) {
  protocol::batch_options options;
  options.compression.type = protocol::codec::zstd;
  const std::vector<test_record> records(17, {std::string(1 << 20, 'z')});
  auto packed = make_batch(records, options);
  ASSERT_LT(packed.size(), 100'000u);
  const auto out = append(packed);
  EXPECT_EQ(out.error, append_error::message_too_large);
  EXPECT_TRUE(out.unpacks_to_much);
  EXPECT_EQ(log->log_end_offset(), offset{0});

  put(1, "before");
  append_options how;
  how.now = now;
  batch_check check(packed, how, config);
  check.run();
  EXPECT_EQ(log->append(check, how, scratch).base_offset, offset{1});
  log->check();
  EXPECT_EQ(read_all().size(), 18u);
}

TEST_F(batch_checks, a_record_above_the_memory_limit_is_rejected_with_the_fix) {
  protocol::batch_options options;
  options.compression.type = protocol::codec::lz4;
  auto packed = make_batch({{std::string(9 << 20, 'z')}}, options);
  batch_check check(packed, {}, config);
  check.limit_memory(8 << 20);
  check.run();
  const auto out = log->append(check, {}, scratch);
  EXPECT_EQ(out.error, append_error::message_too_large);
  EXPECT_NE(out.message.find("raise the memory limit"), std::string::npos) << out.message;
}

TEST_F(batch_checks, a_check_refuses_what_an_append_would) {
  config.cleanup_compact = true;
  auto without_key = make_batch(1);
  batch_check check(without_key, {}, config);
  check.run();
  const auto out = log->append(check, {}, scratch);
  EXPECT_EQ(out.error, append_error::invalid_record);
  EXPECT_EQ(out.record_errors.size(), 1u);
  EXPECT_EQ(log->log_end_offset(), offset{0});
}

TEST_F(batch_checks, nobody_unpacks_more_than_the_limit) {
  protocol::batch_options options;
  options.compression.type = protocol::codec::gzip;
  auto packed = make_batch(std::vector<test_record>(5, {std::string(1 << 20, 'z')}), options);
  append_outcome out;
  EXPECT_FALSE(validate_client_batch(packed, {}, config, 4 << 20, scratch, out));
  EXPECT_TRUE(out.unpacks_to_much);
  EXPECT_GT(unpacked_max_bytes(config), std::uint64_t{1} << 30);
  config.cleanup_compact = true;
  EXPECT_LT(unpacked_max_bytes(config), std::uint64_t{1} << 30) << "compaction cannot pause within a batch";
}

}  // namespace jackdaw::log
