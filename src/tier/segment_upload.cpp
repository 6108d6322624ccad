#include "jackdaw/tier/segment_upload.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <utility>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/arrivals.hpp"
#include "jackdaw/log/empty_batches.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::tier {
namespace {

// Takes a segment in pieces of any size.
class chunk_builder {
 public:
  explicit chunk_builder(const log::upload_source& source)
      : end_(source.end), size_bytes_(source.size_bytes), verified_to_(source.base) {}

  // False at a corrupt batch. An incomplete last batch is detected with the last piece at the latest.
  bool add(bytes_view piece) {
    auto unsummed = piece;  // a chunk's CRC is computed over many batches at once
    while (!piece.empty()) {
      if (header_bytes_ < header_.size() && !read_header(piece)) return false;
      if (header_bytes_ < header_.size()) break;
      batch_crc_ = crc32c(take(piece, batch_end_ - position_), batch_crc_);
      if (position_ < batch_end_) break;
      if (!finish_batch()) return false;
      if (position_ - open_.position < chunk_target_bytes && position_ < size_bytes_) continue;
      open_.crc = crc32c(unsummed.first(unsummed.size() - piece.size()), open_.crc);
      open_.size_bytes = static_cast<std::uint32_t>(position_ - open_.position);
      chunks_.push_back(std::exchange(open_, {verified_to_, position_}));
      unsummed = piece;
    }
    open_.crc = crc32c(unsummed, open_.crc);
    return position_ < size_bytes_ || header_bytes_ == 0;
  }

  std::uint64_t position() const noexcept { return position_; }
  // After an invalid header, the position of that header.
  std::uint64_t batch_end() const noexcept { return batch_end_; }
  offset verified_to() const noexcept { return verified_to_; }
  offset transactions_end() const noexcept { return transactions_end_; }
  bool has_gaps() const noexcept { return has_gaps_ || verified_to_ < end_; }
  std::vector<chunk> take_chunks() noexcept { return std::move(chunks_); }

 private:
  bytes_view take(bytes_view& piece, std::uint64_t wanted) {
    const auto taken = piece.first(std::min<std::uint64_t>(wanted, piece.size()));
    piece = piece.subspan(taken.size());
    position_ += taken.size();
    return taken;
  }

  bool read_header(bytes_view& piece) {
    const auto part = take(piece, header_.size() - header_bytes_);
    std::ranges::copy(part, header_.data() + header_bytes_);
    header_bytes_ += part.size();
    if (header_bytes_ < header_.size()) return true;
    const auto size = protocol::peek_batch_size(header_);
    if (!size || protocol::batch_view(header_).magic() != protocol::batch_magic) return false;
    batch_end_ += *size;
    batch_crc_ = crc32c(bytes_view(header_).subspan(protocol::batch_field::attributes));
    return batch_end_ <= size_bytes_;
  }

  // The CRC doesn't cover the base offset. If two batches overlap, either can be the corrupt one.
  bool finish_batch() {
    const protocol::batch_view batch(header_);
    if (batch.crc() != batch_crc_) return false;
    if (previous_from_ && batch.base_offset() < verified_to_) {
      verified_to_ = *previous_from_;
      return false;
    }
    if (batch.next_offset() <= verified_to_ || batch.next_offset() > end_) return false;
    if (batch.is_transactional() || batch.is_control()) transactions_end_ = batch.next_offset();
    if (batch.base_offset() > verified_to_ || log::is_sparse(batch)) has_gaps_ = true;
    previous_from_ = std::exchange(verified_to_, batch.next_offset());
    open_.end = verified_to_;
    open_.max_timestamp = std::max(open_.max_timestamp, batch.max_timestamp());
    header_bytes_ = 0;
    return true;
  }

  offset end_;
  std::uint64_t size_bytes_;
  offset verified_to_;
  std::optional<offset> previous_from_;  // `verified_to_` before the previous batch
  offset transactions_end_{0};
  bool has_gaps_ = false;
  std::uint64_t position_ = 0;
  std::uint64_t batch_end_ = 0;
  std::array<std::byte, protocol::batch_header_bytes> header_{};
  std::size_t header_bytes_ = 0;
  std::uint32_t batch_crc_ = 0;
  chunk open_;
  std::vector<chunk> chunks_;
};

void set_range_timestamps(segment_index& index, const log::upload_source& source) {
  auto& range = index.range;
  for (const auto& part : index.chunks) range.max_timestamp = std::max(range.max_timestamp, part.max_timestamp);
  range.retention_timestamp = log::retention_time(range.max_timestamp, source.late_arrival, true, source.last_arrival);
  if (index.chunks.empty()) range.retention_timestamp = {0};  // must not delay the expiry of later segments
}

std::vector<log::epoch_start> epochs_within(const log::upload_source& source) {
  auto first = std::ranges::upper_bound(source.epochs, source.base, {}, &log::epoch_start::start_offset);
  if (first == source.epochs.end()) return {};
  if (first != source.epochs.begin()) --first;
  return {first, source.epochs.end()};
}

}  // namespace

result<segment_index> segment_upload::run(object_store& store, const log_location& where,
                                          const log::upload_source& source) {
  segment_index index;
  index.range = {.base = source.base,
                 .end = source.end,
                 .root = where.own_root(),
                 .upload_epoch = epoch,
                 .last_epoch = source.last_epoch,
                 .id = id,
                 .size_bytes = static_cast<std::int64_t>(source.size_bytes)};
  chunk_builder builder(source);
  const object_source read = [&](mutable_bytes into, std::uint64_t position) -> result<void> {
    if (is_cancelled != nullptr && *is_cancelled) return fail(errc::closed, "The upload was cancelled");
    // Every pass is verified, because a failing disk can return other bytes the second time.
    if (position == 0) builder = chunk_builder(source);
    JD_ASSERT(position == builder.position(), position, builder.position());
    const auto size = source.file->read_at(into, source.position + position);
    if (!size) return size.error();
    if (builder.add(into.first(*size)) && *size == into.size()) return {};
    // All replicas have such a message, so none may truncate its log to copy it again.
    const auto is_legacy = log::is_legacy_message(*source.file, source.position + builder.batch_end());
    if (is_legacy && *is_legacy)
      return fail(errc::unsupported, "Unsupported message format: the local segment has messages of format v0 or v1");
    corrupt_at = std::min(builder.verified_to(), offset{source.end.value() - 1});
    return fail(errc::corrupt, fmt::format("The local batch at offset {} is corrupt", corrupt_at->value()));
  };
  const auto key = key_of(where, index.range, object_kind::log);
  const auto stored =
      pace ? store.put_paced(key, source.size_bytes, read, pace) : store.put(key, source.size_bytes, read);
  if (!stored) return stored.error();
  index.log_start = source.log_start;
  index.chunks = builder.take_chunks();
  index.aborted = source.aborted;
  index.epochs = epochs_within(source);
  index.transactions_end = builder.transactions_end();
  has_gaps = builder.has_gaps();
  set_range_timestamps(index, source);
  return index;
}

}  // namespace jackdaw::tier
