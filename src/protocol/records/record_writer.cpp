#include "jackdaw/protocol/record_writer.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "codecs.hpp"
#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::protocol {

namespace {

// A multiple of every codec's block size, and more than most batches have.
constexpr std::size_t stream_part_bytes = std::size_t{2} << 20;

}  // namespace

record_writer::record_writer(const compression& how, compressor& small_streams, std::vector<std::byte>& out,
                             std::size_t limit_bytes) noexcept
    : how_(how), small_streams_(small_streams), out_(out), limit_bytes_(limit_bytes) {}

record_writer::~record_writer() = default;

void record_writer::start_record(std::int8_t attributes, std::int64_t timestamp_delta, std::int32_t offset_delta,
                                 std::size_t tail_bytes) {
  const std::size_t body_bytes =
      1 + uvarint_size(zigzag(timestamp_delta)) + uvarint_size(zigzag(std::int64_t{offset_delta})) + tail_bytes;
  std::array<std::byte, 32> bytes{};
  writer fields(bytes);
  fields.varint(static_cast<std::int32_t>(body_bytes));
  fields.fixed(attributes);
  fields.varlong(timestamp_delta);
  fields.varint(offset_delta);
  write(bytes_view(bytes).first(fields.written()));
}

void record_writer::write(bytes_view bytes) {
  while (!bytes.empty() && status_) {
    if (pending_.size() == stream_part_bytes) status_ = compress_pending(false);
    const bytes_view piece = bytes.first(std::min(bytes.size(), stream_part_bytes - pending_.size()));
    pending_.insert(pending_.end(), piece.begin(), piece.end());
    bytes = bytes.subspan(piece.size());
  }
}

result<void> record_writer::finish(bytes_view last) {
  if (!stream_ && pending_.empty() && status_) return small_streams_.append(how_, last, out_);
  write(last);
  return status_ ? compress_pending(true) : status_;
}

result<void> record_writer::compress_pending(bool is_last) {
  const stream_part part{stream_ == nullptr, is_last};
  const auto level = checked_level(how_);
  if (!level) return level.error();
  if (part.is_first && !part.is_last) stream_ = make_packer(how_.type);
  auto appended = stream_ ? stream_->append(*level, pending_, part, out_) : small_streams_.append(how_, pending_, out_);
  pending_.clear();
  if (!appended || is_last || out_.size() <= limit_bytes_) return appended;
  return fail(errc::too_large, "after compression with " + std::string(name_of(how_.type)) +
                                   " the record batch has more than " + std::to_string(limit_bytes_) + " bytes");
}

}  // namespace jackdaw::protocol
