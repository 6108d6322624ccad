#include "jackdaw/tier/segment_upload.hpp"

#include <array>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "stored_log.hpp"
#include "support/sim_disk.hpp"
#include "support/test_batch.hpp"

namespace jackdaw::tier {
namespace {

// Sends part of the object before it starts again, as after a lost connection.
struct restarting_store : testing::memory_store {
  result<void> put(const std::string& key, std::uint64_t size_bytes, const object_source& source) override {
    std::vector<std::byte> part(size_bytes / 2);
    if (auto filled = source(part, 0); !filled) return filled;
    return memory_store::put(key, size_bytes, source);
  }
};

struct segment_uploads : stored_log {
  testing::sim_disk disk{1};
  std::vector<std::byte> content;
  log::upload_source source;
  segment_upload job{leader_epoch{1}, metadata::upload_id{1}};

  segment_uploads() {
    source.base = offset{0};
    source.position = 7;
    source.last_arrival = {77};
  }
  // Two records.
  void add_batch(std::int64_t base, std::size_t value_bytes = 5, std::int64_t timestamp = 1000) {
    auto batch = testing::make_batch(2, std::string(value_bytes, 'v'), timestamp);
    protocol::mutable_batch(batch).set_base_offset(offset{base});
    content.insert(content.end(), batch.begin(), batch.end());
    source.end = offset{base + 2};
    source.size_bytes = content.size();
  }
  result<segment_index> run(object_store& target) {
    EXPECT_TRUE(disk.create_directories("/log"));
    source.file = disk.open("/log/segment", log::open_mode::truncate).value();
    EXPECT_TRUE(source.file->write_at(std::array{as_bytes("skipped"), bytes_view(content)}, 0));
    job.corrupt_at.reset();
    return job.run(target, where, source);
  }
  void expect_corrupt_at(std::int64_t at) {
    ASSERT_FALSE(run(store));
    ASSERT_EQ(job.corrupt_at, offset{at});
    ASSERT_TRUE(store.objects.empty());
  }
};

TEST_F(segment_uploads, chunks_end_at_batches_despite_gaps_and_retries) {
  for (std::int64_t i = 0; i < 5; ++i) add_batch(10 * i, chunk_target_bytes / 4, 1000 - i);
  source.base = offset{1};
  source.end = offset{100};
  const auto batch = static_cast<std::uint32_t>(content.size() / 5);
  const auto expected = [&](std::uint32_t first, std::uint32_t count) {
    const auto bytes = bytes_view(content).subspan(std::size_t{first} * batch, std::size_t{count} * batch);
    return chunk{
        offset{10 * (first + count) - 8}, std::uint64_t{first} * batch, count * batch, crc32c(bytes), {1000 - first}};
  };
  restarting_store target;
  for (const auto piece : {batch, batch + 10, 4099U, 5 * batch}) {
    target.transfer_bytes = piece;
    const auto index = run(target).value();
    EXPECT_EQ(index.chunks, (std::vector{expected(0, 2), expected(2, 2), expected(4, 1)}));
    EXPECT_EQ(index.range.retention_timestamp, timestamp_ms{1000});
    EXPECT_TRUE(target.objects.at(key_of(where, index.range, object_kind::log)) == content);
    EXPECT_TRUE(store_index(target, where, index, {}));
  }
}

TEST_F(segment_uploads, records_without_timestamps_expire_by_arrival) {
  add_batch(0, 5, -1);
  store.transfer_bytes = 1;
  EXPECT_EQ(run(store).value().range.retention_timestamp, source.last_arrival);
}

TEST_F(segment_uploads, range_can_be_empty_after_compaction) {
  source.end = offset{5};
  EXPECT_TRUE(store_index(store, where, run(store).value(), {}));
}

TEST_F(segment_uploads, reports_gaps_and_the_end_of_transactions) {
  add_batch(0);
  EXPECT_EQ(run(store).value().transactions_end, offset{0});
  EXPECT_FALSE(job.has_gaps);
  const auto options = testing::from_producer(1, 0, 0, true);
  content = testing::make_batch(2, "v", 1000, options);
  add_batch(4);
  auto index = run(store).value();
  EXPECT_TRUE(job.has_gaps);
  index.cleaned_to = offset{6};
  const auto loaded = load_index(store, where, store_index(store, where, index, {}).value()).value();
  EXPECT_EQ(loaded.transactions_end, offset{2});
  EXPECT_EQ(loaded.cleaned_to, offset{6});
}

TEST_F(segment_uploads, corrupt_byte_creates_no_object) {
  for (const auto base : {0, 2, 4}) add_batch(base);
  const auto batch = content.size() / 3;
  store.transfer_bytes = 50;
  for (std::size_t at = 0; at < content.size(); ++at) {
    if (at % batch >= protocol::batch_field::leader_epoch && at % batch < protocol::batch_field::magic) continue;
    SCOPED_TRACE(at);
    content[at] ^= std::byte{1};
    expect_corrupt_at(static_cast<std::int64_t>(at / batch * 2));
    content[at] ^= std::byte{1};
  }
}

TEST_F(segment_uploads, incomplete_batch_creates_no_object) {
  for (const auto base : {0, 2}) add_batch(base);
  const auto batch = content.size() / 2;
  while (content.size() > batch + 1) {
    content.pop_back();
    expect_corrupt_at(2);
    source.size_bytes = content.size();
    expect_corrupt_at(2);
  }
}

TEST_F(segment_uploads, an_old_message_format_is_not_local_corruption) {
  add_batch(0);
  protocol::legacy_message message;
  message.offset = offset{2};
  protocol::append_legacy_message(message, content);
  add_batch(3);
  EXPECT_EQ(run(store).error().code, errc::unsupported);
  EXPECT_FALSE(job.corrupt_at);
  EXPECT_TRUE(store.objects.empty());
}

TEST_F(segment_uploads, cancellation_and_store_errors_are_not_local_corruption) {
  add_batch(0);
  const std::atomic<bool> is_cancelled = true;
  job.is_cancelled = &is_cancelled;
  EXPECT_EQ(run(store).error().code, errc::closed);
  EXPECT_FALSE(job.corrupt_at);
  store.fault = [](auto, const auto&) { return fail(errc::corrupt, "bad digest"); };
  EXPECT_FALSE(run(store));
  EXPECT_FALSE(job.corrupt_at);
}

}  // namespace
}  // namespace jackdaw::tier
