// A remote log with offset gaps, unordered timestamps and manifests, and a cache that downloads from it.
#pragma once

#include <gtest/gtest.h>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/tier/read_cache.hpp"
#include "support/memory_store.hpp"

namespace jackdaw::tier {

struct read_fixture : ::testing::Test {
  struct stored_batch {
    offset base;
    offset end;
    offset chunk_end;
    std::vector<std::byte> bytes;
  };

  testing::memory_store store;
  log_location where{{"root"}, uuid{1, 2}, metadata::remote_generation{0}, partition_id{0}};
  random_source random{65};
  std::vector<remote_range> ranges;
  std::vector<stored_batch> batches;
  std::vector<log::timestamp_and_offset> records;
  offset end{0};
  int chunk_count = 0;
  int chunk_downloads = 0;
  read_cache cache{{.disk_bytes = 64 << 20, .files = 1000, .directories = 1}};

  void SetUp() override {
    for (const int chunks : {3, 1, 0, 2, 1, 1, 4, 1}) add_segment(chunks);
    spill(3);
    spill(3);
  }
  std::int64_t below(std::int64_t limit) {
    return static_cast<std::int64_t>(random.next() % static_cast<std::uint64_t>(limit));
  }

  void add_batch(std::vector<std::byte>& content, chunk& part) {
    protocol::batch_options options;
    options.base_offset = end = end + below(2) * below(3);
    protocol::batch_builder builder(options);
    for (auto count = 1 + below(3); count > 0; --count, ++end) {
      const std::vector<std::byte> value(static_cast<std::size_t>(below(20) == 0 ? 10000 : below(200)));
      records.push_back({{(end.value() + below(500)) / 10}, end, {}});
      builder.add({records.back().timestamp, std::nullopt, value, {}});
    }
    const auto batch = builder.finish().value();
    part.max_timestamp = std::max(part.max_timestamp, batch.max_timestamp());
    batches.push_back({options.base_offset, end, {}, {batch.bytes().begin(), batch.bytes().end()}});
    content.insert(content.end(), batch.bytes().begin(), batch.bytes().end());
  }

  void add_segment(int chunks) {
    constexpr std::size_t batches_per_chunk = 60;
    segment_index index;
    index.range.base = end;
    std::vector<std::byte> content;
    for (int i = 0; i < chunks; ++i, ++chunk_count) {
      auto& part = index.chunks.emplace_back();
      part.position = content.size();
      for (std::size_t n = 0; n < batches_per_chunk; ++n) add_batch(content, part);
      for (auto& batch : std::span(batches).last(batches_per_chunk)) batch.chunk_end = end;
      part.end = end;
      part.size_bytes = static_cast<std::uint32_t>(content.size() - part.position);
      part.crc = crc32c(bytes_view(content).subspan(part.position));
      index.range.max_timestamp = std::max(index.range.max_timestamp, part.max_timestamp);
    }
    index.range.end = end = end + 2;
    index.range.root = where.own_root();
    index.range.size_bytes = std::ssize(content);
    index.aborted = {{producer_id{7}, index.range.base + 10, index.range.base + 20, {}}};
    store.objects[key_of(where, index.range, object_kind::log)] = content;
    ranges.push_back(store_index(store, where, index, {}).value());
  }

  void spill(std::uint32_t count) {
    const auto children = std::span(ranges).first(count);
    ranges.front() = store_manifest(store, where, children, leader_epoch{0}, metadata::upload_id{1}).value();
    ranges.erase(ranges.begin() + 1, ranges.begin() + count);
  }

  result<cached_chunk> download(const remote_range& range, const chunk& part, std::shared_ptr<log::file> into) {
    ++chunk_downloads;
    bool is_local_error = false;
    return cached_chunk::download(store, key_of(where, range, object_kind::log), part, std::move(into), is_local_error);
  }
  // Every partition has the same objects.
  cached_object load(const object_ref& ref) {
    if (ref.part) return download(ref.range, *ref.part, make_memory_file(ref.part->size_bytes)).value();
    if (ref.range.level == 0) return load_index(store, where, ref.range).value();
    return load_manifest(store, where, ref.range).value();
  }
  void run_downloads() {
    while (const auto job = cache.next_download(10, false))
      cache.finish(job->ref, std::make_shared<const cached_object>(load(job->ref)));
    cache.take_evicted();
  }
  object_ref last_chunk(std::int32_t partition) {
    return {where.topic, partition_id{partition}, ranges.back(),
            load_index(store, where, ranges.back())->chunks.back()};
  }
};

}  // namespace jackdaw::tier
