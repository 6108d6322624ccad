#include "jackdaw/tier/cached_chunk.hpp"

#include <gtest/gtest.h>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/tier/skipped_chunks.hpp"
#include "support/memory_store.hpp"
#include "support/sparse_batch.hpp"

namespace jackdaw::tier {
namespace {

// Each batch has ten offsets, and the given number of records.
cached_chunk chunk_with_records(const std::vector<std::int32_t>& record_counts) {
  testing::memory_store store;
  auto& content = store.objects["key"];
  chunk part;
  part.end = offset{0};
  for (const auto count : record_counts) {
    const auto batch = testing::sparse_batch(part.end.value(), 10, count, protocol::codec::lz4);
    content.insert(content.end(), batch.begin(), batch.end());
    part.end = part.end + 10;
  }
  part.size_bytes = static_cast<std::uint32_t>(content.size());
  part.crc = crc32c(content);
  bool is_local_error = false;
  return cached_chunk::download(store, "key", part, make_memory_file(content.size()), is_local_error).value();
}

// The base offsets of the slice's batches, after "skip" if they have no record for the reader.
std::string describe_slice(const cached_chunk& from, const slice_limits& limits) {
  auto slice = from.slice(limits).value();
  if (limits.skips_empty_batches && slice.content != log::slice_content::no_records) from.omit_empty_batches(slice);
  std::vector<std::byte> bytes(slice.size_bytes);
  EXPECT_TRUE(slice.file->read_at(bytes, slice.position));
  std::string text = slice.content == log::slice_content::no_records ? "skip " : "";
  protocol::batch_iterator all(bytes);
  while (const auto batch = all.next().value()) text += std::to_string(batch->base_offset().value()) + " ";
  return text + "to " + std::to_string(slice.end.value());
}

TEST(cached_chunk_slices, a_consumer_gets_only_batches_with_records) {
  const auto cached = chunk_with_records({0, 10, 3, 0, 0, 5, 4});
  const auto consume = [&](std::int64_t from, std::int64_t bound = 100) {
    return describe_slice(cached, {offset{from}, offset{bound}, 1 << 20, true, true});
  };
  EXPECT_EQ(consume(0), "skip 0 to 10");
  EXPECT_EQ(consume(10), "10 20 50 60 to 70");
  EXPECT_EQ(consume(22, 50), "20 to 50");
  EXPECT_EQ(consume(23), "skip 20 to 30");
  EXPECT_EQ(consume(35), "skip 40 to 50");
  EXPECT_EQ(consume(30, 40), "skip 30 to 40");
  EXPECT_EQ(consume(50), "50 60 to 70");
  EXPECT_EQ(consume(55), "skip 50 to 60");
  EXPECT_EQ(consume(63), "60 to 70");
  EXPECT_EQ(consume(64), "skip 60 to 70");
}

TEST(cached_chunk_slices, a_cluster_link_gets_every_batch) {
  EXPECT_EQ(describe_slice(chunk_with_records({0, 10, 0, 0}), {offset{0}, offset{100}, 1 << 20, true}),
            "0 10 20 30 to 40");
}

TEST(skipped_chunks, adjacent_chunks_form_one_run_until_the_generation_changes) {
  skipped_chunks skipped;
  skipped.add(offset{5}, offset{10});
  skipped.add(offset{10}, offset{20});
  skipped.add(offset{25}, offset{30});
  EXPECT_EQ(skipped.end_of_run(offset{4}), std::nullopt);
  EXPECT_EQ(skipped.end_of_run(offset{5}), offset{20});
  EXPECT_EQ(skipped.end_of_run(offset{20}), std::nullopt);
  EXPECT_EQ(skipped.end_of_run(offset{29}), offset{30});
  skipped.set_generation(1);
  EXPECT_EQ(skipped.end_of_run(offset{5}), std::nullopt);
}

}  // namespace
}  // namespace jackdaw::tier
