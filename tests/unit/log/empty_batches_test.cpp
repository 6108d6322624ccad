#include "compaction_fixture.hpp"
#include "jackdaw/log/aborted_order.hpp"
#include "jackdaw/log/verified_read.hpp"
#include "support/sparse_batch.hpp"

namespace jackdaw::log {

class empty_batches_test : public compaction_fixture {
 protected:
  using offsets = std::vector<std::int64_t>;

  // As a follower or a mirror appends it.
  void copy(std::int32_t offset_count, std::int32_t record_count, protocol::codec codec = protocol::codec::none) {
    const auto batch = testing::sparse_batch(log->log_end_offset().value(), offset_count, record_count, codec);
    ASSERT_TRUE(append(batch, append_origin::replication).ok());
  }
  read_outcome begin_fetch(std::int64_t from) {
    return read_verified(*log, now, offset{from}, 1 << 20, log->log_end_offset(), true).value();
  }
  read_slice fetch(std::int64_t from, bool is_consumer = true) {
    auto out = begin_fetch(from);
    was_cold = out.cold.has_value();
    if (!out.cold) return out.slice;
    if (is_consumer) out.cold->omit_empty_batches();
    auto slice = out.cold->run().value();
    read_cache(*log).note_verified(slice);
    return slice;
  }
  offsets bases_in(const read_slice& slice) {
    offsets bases;
    const auto bytes = bytes_of(slice);
    protocol::batch_iterator all(bytes);
    while (const auto batch = all.next().value()) bases.push_back(batch->base_offset().value());
    return bases;
  }
};

TEST_F(empty_batches_test, a_consumer_gets_no_empty_batch_but_a_follower_gets_all) {
  for (const int records : {1, 1, 0, 0, 0, 1, 0, 0}) copy(1, records);
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(bases_in(fetch(0, false)), (offsets{0, 1, 2, 3, 4, 5, 6, 7}));
    EXPECT_EQ(bases_in(fetch(0)), (offsets{0, 1, 5}));
    EXPECT_EQ(bases_in(fetch(2)), offsets{5});
    const auto skipped = fetch(6);
    EXPECT_EQ(skipped.content, slice_content::no_records);
    EXPECT_EQ(skipped.end, offset{8});
  }
  copy(1, 1);
  EXPECT_EQ(bases_in(fetch(8)), offsets{8});
  EXPECT_FALSE(was_cold);
}

TEST_F(empty_batches_test, skipped_offsets_are_remembered_until_a_truncation) {
  for (const int records : {1, 0, 0}) copy(1, records);
  read_cache(*log).note_skipped(offset{1}, fetch(1));
  copy(1, 0);
  read_cache(*log).note_skipped(offset{3}, fetch(3));
  EXPECT_EQ(end_of_skipped(*log, offset{0}), no_offset);
  EXPECT_EQ(end_of_skipped(*log, offset{1}), offset{4});
  EXPECT_EQ(end_of_skipped(*log, offset{4}), no_offset);
  ASSERT_TRUE(log->truncate_to(offset{2}));
  copy(1, 1);
  EXPECT_EQ(end_of_skipped(*log, offset{1}), no_offset);
}

TEST_F(empty_batches_test, every_range_of_a_slice_with_omissions_can_be_read) {
  std::vector<std::byte> expected;
  for (const int records : {0, 1, 0, 2, 0, 0, 1, 1, 0, 3, 0}) {
    const auto batch = testing::sparse_batch(log->log_end_offset().value(), 3, records);
    if (records != 0) expected.insert(expected.end(), batch.begin(), batch.end());
    copy(3, records);
  }
  const auto slice = fetch(0);
  ASSERT_EQ(slice.size_bytes, expected.size());
  for (std::size_t at = 0; at <= expected.size(); at += 3) {
    for (const std::size_t size : {1U, 60U, 100U, 200U, 1000U}) {
      std::vector<std::byte> bytes(size);
      bytes.resize(slice.file->read_at(bytes, slice.position + at).value());
      const auto rest = std::span(expected).subspan(at);
      ASSERT_TRUE(std::ranges::equal(bytes, rest.first(std::min(size, rest.size())))) << at << ' ' << size;
    }
  }
}

TEST_F(empty_batches_test, a_batch_whose_records_are_before_the_fetch_offset_is_empty) {
  copy(10, 3, protocol::codec::zstd);
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(fetch(0).content, slice_content::records);
    EXPECT_EQ(fetch(2).content, slice_content::records);
    const auto skipped = fetch(3);
    EXPECT_EQ(skipped.content, slice_content::no_records);
    EXPECT_EQ(skipped.end, offset{10});
  }
}

TEST_F(empty_batches_test, compaction_ends_the_trust_in_appended_and_verified_bytes) {
  for (const bool restarts : {false, true}) {
    const auto first = write({{"a" + std::to_string(restarts), "kept"}});
    write({{"b", "superseded"}}, from_producer(7 + restarts, 0, 0));
    write({{"b", "kept"}});
    if (restarts) {
      close();
      open(false, true);
    }
    EXPECT_EQ(bases_in(fetch(first)).size(), 3U);
    compact();
    EXPECT_EQ(bases_in(fetch(first)), (offsets{first, first + 2}));
  }
}

TEST_F(empty_batches_test, a_read_that_compaction_overtakes_verifies_nothing) {
  write({{"a", "kept"}});
  write({{"b", "superseded"}}, from_producer(7, 0, 0));
  write({{"b", "kept"}});
  close();
  open(false, true);
  auto early = begin_fetch(0);
  ASSERT_TRUE(early.cold);
  compact();
  read_cache(*log).note_verified(early.cold->run().value());
  EXPECT_EQ(bases_in(fetch(0)), (offsets{0, 2}));
}

TEST_F(empty_batches_test, a_batch_that_is_empty_through_corruption_is_not_skipped) {
  copy(1, 0);
  const auto second = size_of(first_log_path());
  copy(1, 1);
  copy(1, 0);
  disk.flip_bit(first_log_path(), second + protocol::batch_field::record_count + 3, 0);
  const auto skipped = fetch(0);
  EXPECT_EQ(skipped.end, offset{1});
  EXPECT_EQ(skipped.damaged_at, offset{1});
  EXPECT_EQ(fetch(1).damaged_at, offset{1});
}

TEST_F(empty_batches_test, a_raised_base_offset_does_not_skip_records) {
  copy(1, 0);
  copy(1, 1);
  copy(100, 0);
  disk.flip_bit(first_log_path(), protocol::batch_field::base_offset + 7, 4);
  const auto slice = fetch(0);
  EXPECT_TRUE(slice.empty());
  EXPECT_NE(slice.content, slice_content::no_records);
  EXPECT_EQ(slice.damaged_at, offset{0});
}

TEST_F(empty_batches_test, aborted_transactions_are_ordered_by_their_first_batch_in_the_slice) {
  const auto write_in_transaction = [&](std::int64_t producer, std::int32_t sequence) {
    return write({{"k", "v"}}, from_producer(producer, 0, sequence, true));
  };
  for (const int producer : {1, 2, 3}) write_in_transaction(producer, 0);
  const auto from = write_in_transaction(3, 1);
  end_transaction(2, false);
  write_in_transaction(2, 1);
  end_transaction(2, true);
  write_in_transaction(1, 1);
  const auto again = write_in_transaction(2, 2);
  for (const int producer : {2, 1, 3}) end_transaction(producer, false);
  auto aborted = log->find_aborted(offset{from}).run(log->log_end_offset()).value();
  ASSERT_EQ(aborted.size(), 4U);
  const auto slice = fetch(from);
  order_by_first_batch(aborted, *slice.file, slice.position, slice.size_bytes);
  offsets first_offsets;
  for (const auto& one : aborted) first_offsets.push_back(one.first_offset.value());
  EXPECT_EQ(first_offsets, (offsets{2, 0, again}));
}

}  // namespace jackdaw::log
