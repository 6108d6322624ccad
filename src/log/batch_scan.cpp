#include "batch_scan.hpp"

#include <algorithm>
#include <cstring>
#include <string>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/crc32c.hpp"

namespace jackdaw::log {

namespace {

constexpr std::size_t stream_step_bytes = 1024 * 1024;
constexpr std::size_t large_batch_bytes = 2 * stream_step_bytes;  // above the default of max.message.bytes

// The size of the batch whose header starts here; nothing if it can't be one of magic 2.
std::optional<std::uint64_t> size_of_batch(bytes_view start) noexcept {
  if (load_be<std::int8_t>(start.data() + protocol::batch_field::magic) != protocol::batch_magic) return std::nullopt;
  const auto length = load_be<std::int32_t>(start.data() + protocol::batch_field::length);
  constexpr auto least = static_cast<std::int32_t>(protocol::batch_header_bytes - protocol::batch_prefix_bytes);
  if (length < least) return std::nullopt;
  return protocol::batch_prefix_bytes + static_cast<std::uint64_t>(length);
}

}  // namespace

result<scan_step> header_scanner::fill() {
  JD_ASSERT(next_ < end_, next_, end_);
  const mutable_bytes into = mutable_bytes(buffer_).first(std::min<std::uint64_t>(buffer_.size(), end_ - next_));
  result<std::size_t> got = std::size_t{0};
  if (wait_ == wait_mode::no_wait) {
    auto tried = file_.try_read_at(into, next_);
    if (!tried) return scan_step::would_block;
    got = std::move(*tried);
  } else {
    got = file_.read_at(into, next_);
  }
  if (!got) return got.error();
  buffer_position_ = next_;
  buffer_size_ = *got;
  return buffer_size_ < protocol::batch_header_bytes ? scan_step::incomplete : scan_step::found;
}

result<scan_step> header_scanner::next() {
  if (next_ >= end_) return scan_step::end;
  if (end_ - next_ < protocol::batch_header_bytes) return scan_step::incomplete;
  const bool buffered =
      next_ >= buffer_position_ && next_ + protocol::batch_header_bytes <= buffer_position_ + buffer_size_;
  if (!buffered) {
    auto filled = fill();
    if (!filled || *filled != scan_step::found) return filled;
  }
  const bytes_view start = bytes_view(buffer_).subspan(next_ - buffer_position_, protocol::batch_header_bytes);
  const auto size = size_of_batch(start);
  if (!size) return scan_step::damaged;
  if (*size > end_ - next_) return scan_step::incomplete;
  header_ = protocol::batch_view(start);
  position_ = next_;
  size_ = static_cast<std::uint32_t>(*size);
  next_ += *size;
  return scan_step::found;
}

result<protocol::batch_view> whole_batch(file& f, const header_scanner& headers, std::vector<std::byte>& buffer) {
  buffer.resize(headers.size_bytes());
  auto got = f.read_at(buffer, headers.position());
  if (!got) return got.error();
  if (*got != buffer.size()) return fail(errc::corrupt, "a segment was truncated unexpectedly");
  return protocol::batch_view(buffer);
}

// The `need_bytes` at `position`, or fewer if the file ends there.
result<bytes_view> batch_stream::fill(std::uint64_t position, std::uint64_t need_bytes) {
  const std::uint64_t buffer_end = buffer_position_ + buffer_size_;
  const bool is_inside = position >= buffer_position_ && position < buffer_end;
  if (!is_inside || position + need_bytes > buffer_end) {
    const auto want = std::min<std::uint64_t>(std::max<std::uint64_t>(need_bytes, stream_step_bytes), end_ - position);
    const std::size_t kept = is_inside ? buffer_end - position : 0;
    if (kept != 0) std::memmove(buffer_.data(), buffer_.data() + (position - buffer_position_), kept);
    JD_ASSERT(kept < want, kept, want, need_bytes);  // or there was no need
    if (buffer_.size() < want) {
      buffer_.reserve(want);
      buffer_.resize(want);
    }
    buffer_position_ = position;
    buffer_size_ = kept;
    const auto got = file_.read_at(mutable_bytes(buffer_).subspan(kept, want - kept), position + kept);
    if (!got) return got.error();
    buffer_size_ += *got;
  }
  const bytes_view rest = bytes_view(buffer_).first(buffer_size_).subspan(position - buffer_position_);
  return rest.first(std::min<std::uint64_t>(rest.size(), need_bytes));
}

result<scan_step> batch_stream::skim() {
  if (next_ >= end_) return scan_step::end;
  if (end_ - next_ < protocol::batch_header_bytes) return scan_step::incomplete;
  const auto header = fill(next_, protocol::batch_header_bytes);
  if (!header) return header.error();
  if (header->size() < protocol::batch_header_bytes) return scan_step::incomplete;
  const auto size = size_of_batch(*header);
  if (!size) return scan_step::damaged;
  if (*size > end_ - next_) return scan_step::incomplete;
  if (*size > large_batch_bytes) {
    std::ranges::copy(*header, header_.begin());
    return skim_large(*size);
  }
  const auto bytes = fill(next_, *size);
  if (!bytes) return bytes.error();
  if (bytes->size() < *size) return scan_step::incomplete;
  batch_ = protocol::batch_view(*bytes);
  computed_crc_.reset();
  position_ = std::exchange(next_, next_ + *size);
  return scan_step::found;
}

result<scan_step> batch_stream::skim_large(std::uint64_t size_bytes) {
  const std::uint64_t end = next_ + size_bytes;
  std::uint32_t crc = 0;
  for (std::uint64_t at = next_ + protocol::batch_field::attributes; at < end;) {
    const auto piece = fill(at, std::min<std::uint64_t>(end - at, stream_step_bytes));
    if (!piece) return piece.error();
    if (piece->empty()) return scan_step::incomplete;
    crc = crc32c(*piece, crc);
    at += piece->size();
  }
  batch_ = protocol::batch_view(header_);
  computed_crc_ = crc;
  position_ = std::exchange(next_, end);
  return scan_step::found;
}

result<void> batch_stream::validate() const {
  if (!computed_crc_) return protocol::validate(batch_);
  if (*computed_crc_ == batch_.crc()) return {};
  return fail(errc::corrupt,
              "record batch at offset " + std::to_string(batch_.base_offset().value()) + " has an invalid checksum");
}

result<void> batch_stream::load() {
  if (batch_.size_bytes() == size_bytes()) return {};
  const auto bytes = fill(position_, size_bytes());
  if (!bytes) return bytes.error();
  if (bytes->size() < size_bytes()) return fail(errc::corrupt, "a segment was truncated unexpectedly");
  batch_ = protocol::batch_view(*bytes);
  computed_crc_.reset();  // the second read may have returned other bytes
  return {};
}

result<scan_step> batch_stream::next() {
  auto step = skim();
  if (!step || *step != scan_step::found || !computed_crc_ || !validate()) return step;
  if (auto loaded = load(); !loaded) return loaded.error();
  return step;
}

}  // namespace jackdaw::log
