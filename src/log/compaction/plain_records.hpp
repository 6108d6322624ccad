// The records of a batch as compaction looks at them: uncompressed, where they lie.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/protocol/compression.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::log {

// More than any client's batch may take (append_validation.cpp).
inline constexpr std::size_t unpacked_batch_bytes_max = std::size_t{256} << 20;

struct plain_record {
  bytes_view bytes;  // all of it, its length included
  bytes_view tail;   // the encoded key, value and headers
  std::int8_t attributes = 0;
  std::int64_t timestamp_delta = 0;
  std::int32_t offset_delta = 0;
  bytes_view key;
  bool has_key = false;
  bool has_value = false;  // without one it says that its key is deleted
};

class record_walk {
 public:
  explicit record_walk(bytes_view records) noexcept : left_(records) {}

  // False if no whole record begins here. Its headers aren't looked at.
  bool next(plain_record& out) noexcept;
  bool at_end() const noexcept { return left_.empty(); }

 private:
  bytes_view left_;
};

// Unpacks batches. Use one for many batches: it owns tables and a buffer.
class batch_unpacker {
 public:
  // The batch's own bytes, or this object's, until the next call. Nothing if the records are so large that
  // they must be streamed (streamed_records.hpp). errc::corrupt.
  result<std::optional<bytes_view>> open(const protocol::batch_view& batch);

 private:
  protocol::decompressor unpack_{unpacked_batch_bytes_max};
  std::vector<std::byte> plain_;
};

// An error that names the batch.
error damaged_batch(const protocol::batch_view& batch, const std::string& what);

}  // namespace jackdaw::log
