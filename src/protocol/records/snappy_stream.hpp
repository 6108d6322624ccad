// Decompresses one raw snappy block in pieces. librdkafka sends a whole batch as one block, which the snappy library
// can only decompress at once.
#pragma once

#include <cstddef>
#include <optional>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/bytes.hpp"

namespace jackdaw::protocol {

// Keeps only the output that the block's copies can refer to: at most 64 KiB with the usual compressors.
class snappy_stream {
 public:
  // `block` starts with the valid length `size_bytes`, and must outlive the stream. Nothing if the block is corrupt.
  static std::optional<snappy_stream> open(bytes_view block, std::size_t size_bytes);

  // Valid until the next call. Empty at the end.
  bytes_view next();

 private:
  struct element {
    std::size_t size_bytes = 0;
    std::size_t distance = 0;  // of a copy; 0 for a literal, whose bytes follow in the input
  };

  snappy_stream(bytes_view elements, std::size_t history_bytes, std::size_t capacity_bytes)
      : in_(elements), history_bytes_(history_bytes), window_(capacity_bytes) {}

  static std::optional<element> take_element(bytes_view& in) noexcept;
  void copy_earlier(std::size_t size_bytes) noexcept;

  bytes_view in_;
  element current_;  // the part that is not decompressed yet
  std::size_t history_bytes_;
  buffer window_;
  std::size_t filled_ = 0;
};

}  // namespace jackdaw::protocol
