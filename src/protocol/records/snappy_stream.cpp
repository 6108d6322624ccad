#include "snappy_stream.hpp"

#include <snappy.h>

#include <algorithm>
#include <cstring>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::protocol {

namespace {

constexpr std::size_t snappy_piece_bytes = std::size_t{256} << 10;

// The two low bits of the first byte of an element. The other two values are copies with longer distances.
constexpr std::size_t literal_tag = 0;
constexpr std::size_t short_copy_tag = 1;
// Higher values give the number of bytes that hold the size of the literal.
constexpr std::size_t inline_literal_max = 59;

std::size_t take_little_endian(bytes_view& in, std::size_t count) noexcept {
  std::size_t value = 0;
  for (std::size_t i = 0; i < count; ++i) value |= std::to_integer<std::size_t>(in[i]) << (8 * i);
  in = in.subspan(count);
  return value;
}

}  // namespace

std::optional<snappy_stream::element> snappy_stream::take_element(bytes_view& in) noexcept {
  const std::size_t first = take_little_endian(in, 1);
  const std::size_t tag = first & 3;
  const std::size_t high = first >> 2;
  const std::size_t literal_size_bytes = high - std::min(high, inline_literal_max);
  const std::size_t count = tag == literal_tag ? literal_size_bytes : std::size_t{1} << (tag - 1);
  if (in.size() < count) return std::nullopt;
  const std::size_t value = take_little_endian(in, count);
  if (tag == literal_tag) {
    const std::size_t size = (count == 0 ? high : value) + 1;
    return size <= in.size() ? std::optional(element{size, 0}) : std::nullopt;
  }
  const auto copy =
      tag == short_copy_tag ? element{(high & 7) + 4, (high >> 3) << 8 | value} : element{high + 1, value};
  return copy.distance != 0 ? std::optional(copy) : std::nullopt;
}

std::optional<snappy_stream> snappy_stream::open(bytes_view block, std::size_t size_bytes) {
  // Consumers use the library, so it must accept the block too.
  if (!snappy::IsValidCompressedBuffer(reinterpret_cast<const char*>(block.data()), block.size())) return std::nullopt;
  while (take_little_endian(block, 1) >= 0x80) continue;  // the length is a varint
  std::size_t total = 0;
  std::size_t history = 0;
  for (bytes_view in = block; !in.empty();) {
    const auto found = take_element(in);
    if (!found || found->distance > total) return std::nullopt;
    if (found->distance == 0) in = in.subspan(found->size_bytes);
    history = std::max(history, found->distance);
    total += found->size_bytes;
  }
  if (total != size_bytes) return std::nullopt;
  // Moving the history costs at most as much as decompressing a piece.
  return snappy_stream(block, history, std::min(total, history + std::max(history, snappy_piece_bytes)));
}

void snappy_stream::copy_earlier(std::size_t size_bytes) noexcept {
  std::byte* const to = window_.data() + filled_;
  const std::byte* const from = to - current_.distance;
  // A copy that overlaps its own output repeats a pattern, which doubles with each step.
  for (std::size_t done = 0; done < size_bytes;) {
    const std::size_t step = std::min(size_bytes - done, current_.distance + done);
    std::memcpy(to + done, from, step);
    done += step;
  }
}

bytes_view snappy_stream::next() {
  if (current_.size_bytes == 0 && in_.empty()) return {};
  if (filled_ == window_.size()) {
    std::memmove(window_.data(), window_.data() + filled_ - history_bytes_, history_bytes_);
    filled_ = history_bytes_;
  }
  // A large window takes memory only as it fills, so a reader with a size limit can stop early.
  const std::size_t start = filled_;
  const std::size_t end = std::min(window_.size(), start + snappy_piece_bytes);
  while (filled_ < end && (current_.size_bytes != 0 || !in_.empty())) {
    if (current_.size_bytes == 0) {
      const auto found = take_element(in_);
      JD_ASSERT(found.has_value(), in_.size());  // open() has checked all elements
      current_ = *found;
    }
    const std::size_t size = std::min(current_.size_bytes, end - filled_);
    if (current_.distance == 0) {
      std::memcpy(window_.data() + filled_, in_.data(), size);
      in_ = in_.subspan(size);
    } else {
      copy_earlier(size);
    }
    filled_ += size;
    current_.size_bytes -= size;
  }
  return window_.view().subspan(start, filled_ - start);
}

}  // namespace jackdaw::protocol
