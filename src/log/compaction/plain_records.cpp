#include "plain_records.hpp"

#include <algorithm>

#include "plain_cursor.hpp"

namespace jackdaw::log {

namespace {

constexpr std::size_t unpacked_at_once_bytes = std::size_t{2} << 20;

}  // namespace

bool record_walk::next(plain_record& out) noexcept {
  const auto begin = reinterpret_cast<plain::cursor>(left_.data());
  const auto view = [this, begin](plain::cursor from, plain::cursor to) {
    return left_.subspan(static_cast<std::size_t>(from - begin), static_cast<std::size_t>(to - from));
  };
  plain::cursor at = begin;
  plain::cursor end = begin + left_.size();
  std::uint64_t raw = 0;
  if (!plain::take_varint(at, end, raw)) return false;
  const std::int64_t size = plain::zigzag_decoded(raw);
  if (size < 1 || size > end - at) return false;
  end = at + size;
  out.attributes = static_cast<std::int8_t>(*at++);
  if (!plain::take_varint(at, end, raw)) return false;
  out.timestamp_delta = plain::zigzag_decoded(raw);
  if (!plain::take_varint(at, end, raw)) return false;
  out.offset_delta = static_cast<std::int32_t>(plain::zigzag_decoded(raw));
  out.tail = view(at, end);
  std::int64_t field = 0;
  if (!plain::skip_nullable(at, end, field)) return false;
  out.has_key = field >= 0;
  out.key = view(at - std::max<std::int64_t>(field, 0), at);
  if (!plain::skip_nullable(at, end, field)) return false;
  out.has_value = field >= 0;
  out.bytes = view(begin, end);
  left_ = left_.subspan(out.bytes.size());
  return true;
}

result<std::optional<bytes_view>> batch_unpacker::open(const protocol::batch_view& batch) {
  const auto codec = batch.compressed_by();
  if (batch.payload().size() > unpacked_at_once_bytes) return std::optional<bytes_view>();
  if (codec == protocol::codec::none || batch.record_count() == 0) return std::optional(batch.payload());
  if (!codec) return damaged_batch(batch, "unknown codec " + std::to_string(batch.codec_id()));
  plain_.clear();
  plain_.reserve(2 * unpacked_at_once_bytes);  // costs only the pages that are used, and growing would copy them
  auto done = protocol::decompress(unpack_, *codec, batch.payload(), unpacked_at_once_bytes, plain_);
  unpack_.close();
  if (done) return std::optional(bytes_view(plain_));
  if (done.error().code == errc::too_large) return std::optional<bytes_view>();
  return damaged_batch(batch, done.error().detail);
}

error damaged_batch(const protocol::batch_view& batch, const std::string& what) {
  return fail(errc::corrupt, "the batch at offset " + std::to_string(batch.base_offset().value()) + ": " + what);
}

}  // namespace jackdaw::log
