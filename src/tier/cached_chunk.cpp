#include "jackdaw/tier/cached_chunk.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/guarded.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::tier {
namespace {

constexpr std::uint32_t chunk_index_interval = 8192;

// Finds the record gaps during the download, so that a fetch reads no batch for that.
class record_gap_finder {
 public:
  void add(const protocol::batch_view& header, std::uint64_t position, std::size_t size_bytes) {
    const bool is_legacy = header.magic() != protocol::batch_magic;
    const offset end = is_legacy ? header.base_offset() + 1 : header.next_offset();
    if (!is_legacy && header.record_count() == 0) {
      if (gaps_.empty_bytes.empty() || gaps_.empty_bytes.back().end != position) {
        gaps_.empty_runs.push_back({end_, end});
        gaps_.empty_bytes.push_back({position});
      }
      gaps_.empty_runs.back().end = end;
      gaps_.empty_bytes.back().end = position + size_bytes;
    } else if (!is_legacy && log::is_sparse(header)) {
      sparse_.push_back({position, size_bytes});
    }
    end_ = end;
  }

  // `chunk` has the verified batches.
  result<cached_chunk::record_gaps> finish(log::file& chunk) {
    std::vector<std::byte> bytes;
    for (const auto& [position, size_bytes] : sparse_) {
      bytes.resize(size_bytes);
      const auto count = chunk.read_at(bytes, position);
      if (!count) return count.error();
      if (*count != size_bytes) return fail(errc::io, "the cached chunk was truncated");
      const protocol::batch_view batch(bytes);
      if (const offset end = log::end_of_records(batch); end < batch.next_offset())
        gaps_.batch_ends.push_back({end, batch.next_offset()});
    }
    return std::move(gaps_);
  }

 private:
  cached_chunk::record_gaps gaps_;
  std::vector<std::pair<std::uint64_t, std::size_t>> sparse_;  // positions and sizes
  offset end_{0};                                              // of the last batch
};

// Finds the batch boundaries in bytes that arrive in arbitrary pieces.
class chunk_indexer {
 public:
  result<void> add(bytes_view piece, std::uint64_t position, record_gap_finder& gaps) {
    while (next_ + filled_ < position + piece.size()) {
      const auto rest = piece.subspan(next_ + filled_ - position);
      const auto count = std::min(rest.size(), wanted_ - filled_);
      std::copy_n(rest.data(), count, prefix_.data() + filled_);
      filled_ += count;
      if (filled_ < wanted_) break;
      const auto size = protocol::peek_batch_size(prefix_);
      if (!size) return size.error();
      wanted_ = std::min(*size, prefix_.size());  // a message of format v0 or v1 can be shorter than a batch header
      if (filled_ < wanted_) continue;
      gaps.add(protocol::batch_view(prefix_), next_, *size);
      if (index_.empty() || next_ - index_.back().position >= chunk_index_interval)
        index_.push_back({offset{load_be<std::int64_t>(prefix_.data())}, static_cast<std::uint32_t>(next_)});
      next_ += *size;
      filled_ = 0;
      wanted_ = protocol::batch_peek_bytes;
    }
    return {};
  }
  bool ends_at(std::uint64_t position) const noexcept { return next_ == position && !index_.empty(); }
  std::vector<cached_chunk::boundary> take() { return std::move(index_); }

 private:
  std::vector<cached_chunk::boundary> index_;
  std::array<std::byte, protocol::batch_header_bytes> prefix_{};
  std::size_t wanted_ = protocol::batch_peek_bytes;
  std::size_t filled_ = 0;
  std::uint64_t next_ = 0;
};

class memory_file final : public log::file {
 public:
  explicit memory_file(std::size_t size_bytes) : content_(buffer(size_bytes)) {}

  result<std::size_t> read_at(mutable_bytes into, std::uint64_t position) override {
    const auto bytes = content_.lock();
    const auto rest = bytes->view().subspan(std::min<std::uint64_t>(position, bytes->size()));
    const auto count = std::min(rest.size(), into.size());
    std::copy_n(rest.data(), count, into.data());
    return count;
  }
  std::optional<result<std::size_t>> try_read_at(mutable_bytes into, std::uint64_t position) override {
    return read_at(into, position);
  }
  result<void> write_at(std::span<const bytes_view> parts, std::uint64_t position) override {
    const auto bytes = content_.lock();
    for (const auto part : parts) {
      if (position + part.size() > bytes->size()) return fail(errc::no_space, "a memory file cannot grow");
      std::copy_n(part.data(), part.size(), bytes->data() + position);
      position += part.size();
    }
    return {};
  }
  result<void> truncate(std::uint64_t size_bytes) override {
    if (size_bytes != 0) return fail(errc::unsupported, "a memory file can only be emptied");
    *content_.lock() = buffer();
    return {};
  }
  result<std::uint64_t> size() override { return content_.lock()->size(); }
  result<void> sync() override { return {}; }
  bool is_cached(std::uint64_t, std::uint64_t) override { return true; }
  void prefetch(std::uint64_t, std::uint64_t) override {}
  int native_handle() const noexcept override { return -1; }

 private:
  guarded<buffer> content_;
};

error corrupt_cache_file() { return fail(errc::corrupt, "the cached chunk differs from the downloaded one"); }

}  // namespace

std::shared_ptr<log::file> make_memory_file(std::size_t size_bytes) {
  return std::make_shared<memory_file>(size_bytes);
}

result<cached_chunk> cached_chunk::download(object_store& store, const std::string& key, const chunk& part,
                                            std::shared_ptr<log::file> into, bool& is_local_error) {
  chunk_indexer indexer;
  record_gap_finder gap_finder;
  std::uint32_t crc = 0;
  std::uint64_t position = 0;
  const auto received = store.get(key, part.position, part.size_bytes, [&](bytes_view piece) -> result<void> {
    crc = crc32c(piece, crc);
    if (auto indexed = indexer.add(piece, position, gap_finder); !indexed) return indexed;
    auto written = into->write_at({&piece, 1}, position);
    is_local_error = !written;
    position += piece.size();
    return written;
  });
  if (!received) return received.error();
  if (crc != part.crc || position != part.size_bytes || !indexer.ends_at(position))
    return fail(errc::corrupt, "CRC mismatch in the chunk at position " + std::to_string(part.position));
  auto gaps = gap_finder.finish(*into);
  is_local_error = !gaps;
  if (!gaps) return gaps.error();
  return cached_chunk(part, std::move(into), indexer.take(), std::move(*gaps));
}

std::optional<slice_limits> cached_chunk::find_skip(slice_limits limits) const {
  if (!limits.skips_empty_batches) return std::nullopt;
  for (const auto* gaps : {&gaps_.empty_runs, &gaps_.batch_ends}) {
    const auto next = std::ranges::upper_bound(*gaps, limits.from, {}, &gap::end);
    if (next == gaps->end() || limits.from < next->first) continue;
    limits.upper_bound = std::min(limits.upper_bound, next->end);
    limits.from = limits.upper_bound - 1;
    return limits;
  }
  return std::nullopt;
}

std::uint32_t cached_chunk::scan_start(offset at, std::uint64_t position) const {
  const auto after = std::partition_point(index_.begin() + 1, index_.end(),
                                          [&](const boundary& b) { return b.base <= at && b.position <= position; });
  return std::prev(after)->position;
}

// The first batch that ends after the offset `at`, or that ends after `position` and starts at or after `min_position`.
result<cached_chunk::boundary> cached_chunk::find_batch(offset at, std::uint64_t position,
                                                        std::uint32_t min_position) const {
  std::array<std::byte, chunk_index_interval + protocol::batch_header_bytes> storage;
  bytes_view window;
  for (auto start = scan_start(at, position); start < part_.size_bytes;) {
    const std::size_t remaining = part_.size_bytes - start;
    if (window.size() < protocol::batch_header_bytes) {
      const auto count = file_->read_at(storage, start);
      if (!count) return count.error();
      if (*count != std::min(remaining, storage.size()) || *count < protocol::batch_peek_bytes)
        return corrupt_cache_file();
      window = bytes_view(storage).first(*count);
    }
    const auto size = protocol::peek_batch_size(window);
    if (!size || *size > remaining) return corrupt_cache_file();
    const protocol::batch_view header(window);
    const offset last = header.magic() == protocol::batch_magic ? header.last_offset() : header.base_offset();
    if (last >= at || (start + *size > position && start >= min_position)) return boundary{header.base_offset(), start};
    start += static_cast<std::uint32_t>(*size);
    window = window.subspan(std::min(*size, window.size()));
  }
  return boundary{part_.end, part_.size_bytes};
}

bool cached_chunk::is_in_memory(const slice_limits& limits) const {
  const auto start = scan_start(find_skip(limits).value_or(limits).from, UINT64_MAX);
  const auto length = std::uint64_t{limits.max_bytes} + chunk_index_interval;
  return file_->is_cached(start, std::min<std::uint64_t>(length, part_.size_bytes - start));
}

result<log::read_slice> cached_chunk::slice(const slice_limits& limits) const {
  const auto skip = find_skip(limits);
  const auto narrowed = skip.value_or(limits);
  const auto first = find_batch(narrowed.from, UINT64_MAX);
  if (!first) return first.error();
  const auto end = find_batch(narrowed.upper_bound, std::uint64_t{first->position} + limits.max_bytes,
                              limits.min_one_batch ? first->position + 1 : 0);
  if (!end) return end.error();
  log::read_slice out;
  out.end = end->base;
  out.more = end->base < limits.upper_bound;
  if (end->position <= first->position) return out;
  out.content = skip ? log::slice_content::no_records : log::slice_content::mixed;
  out.file = file_;
  out.position = first->position;
  out.size_bytes = end->position - first->position;
  return out;
}

result<std::vector<std::byte>> cached_chunk::read_all() const {
  std::vector<std::byte> bytes(part_.size_bytes);
  const auto count = file_->read_at(bytes, 0);
  if (!count) return count.error();
  if (*count != bytes.size() || crc32c(bytes) != part_.crc) return corrupt_cache_file();
  return bytes;
}

}  // namespace jackdaw::tier
