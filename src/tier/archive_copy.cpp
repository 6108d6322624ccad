#include "jackdaw/tier/archive_copy.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/tier/frame.hpp"

namespace jackdaw::tier {
namespace {

// Reads the bytes of consecutive chunks, whose positions are `skipped_bytes` lower than in the object.
struct verified_chunks {
  object_store& store;
  std::string key;
  std::span<const chunk> chunks;
  std::uint64_t skipped_bytes = 0;
  const chunk* loaded = nullptr;
  std::vector<std::byte> content{};

  result<void> read(mutable_bytes into, std::uint64_t position) {
    while (!into.empty()) {
      const auto& part = *std::prev(std::ranges::upper_bound(chunks, position, {}, &chunk::position));
      if (&part != loaded) {
        loaded = nullptr;
        content = std::vector<std::byte>();  // one chunk at a time
        auto bytes = get_bytes(store, key, skipped_bytes + part.position, part.size_bytes);
        if (!bytes) return bytes.error();
        if (crc32c(*bytes) != part.crc) return corrupt_object(key, "CRC mismatch");
        content = std::move(*bytes);
        loaded = &part;
      }
      const auto rest = bytes_view(content).subspan(position - part.position);
      const auto count = std::min(rest.size(), into.size());
      std::ranges::copy(rest.first(count), into.begin());
      into = into.subspan(count);
      position += count;
    }
    return {};
  }
};

}  // namespace

remote_range archive_copy::range_for(const remote_range& source) const {
  auto range = source;
  range.base = base;
  range.root = to.own_root();
  range.upload_epoch = upload_epoch;
  range.id = id;
  return range;
}

result<remote_range> archive_copy::run(object_store& store, const source_archive& archive,
                                       const remote_range& source) const {
  auto index = load_index(store, archive.where, source);
  if (!index) return index.error();
  auto state = load_replica_state(store, archive.where, *index);
  if (!state) return state.error();
  // A replica reports an invalid snapshot if it has to start from it.
  if (auto foreign = log::as_foreign_snapshot(state->producer_snapshot)) state->producer_snapshot = std::move(*foreign);

  std::erase_if(index->chunks, [this](const chunk& part) { return part.end <= base; });
  const auto skipped_bytes =
      index->chunks.empty() ? static_cast<std::uint64_t>(source.size_bytes) : index->chunks.front().position;
  for (auto& part : index->chunks) part.position -= skipped_bytes;
  index->range = range_for(source);
  index->range.size_bytes -= static_cast<std::int64_t>(skipped_bytes);
  index->topic_name = topic_name;
  index->log_start = archive.start;
  index->previous_epoch = previous_epoch;

  verified_chunks records{store, key_of(archive.where, source, object_kind::log), index->chunks, skipped_bytes};
  const auto stored = store.put_paced(
      key_of(to, index->range, object_kind::log), static_cast<std::uint64_t>(index->range.size_bytes),
      [&records](mutable_bytes into, std::uint64_t position) { return records.read(into, position); }, pace);
  if (!stored) return stored.error();
  return store_index(store, to, std::move(*index), *state);
}

}  // namespace jackdaw::tier
