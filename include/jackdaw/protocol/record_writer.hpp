// Compresses the records of a batch as they arrive, so that its memory does not grow with their uncompressed size.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/protocol/compression.hpp"

namespace jackdaw::protocol {

class packer;

class record_writer {
 public:
  // Appends one stream to `out`. A small one is compressed in one call, with the tables of `small_streams`. Fails with
  // errc::too_large if `out` exceeds `limit_bytes` before finish().
  record_writer(const compression& how, compressor& small_streams, std::vector<std::byte>& out,
                std::size_t limit_bytes = INT32_MAX) noexcept;
  record_writer(const record_writer&) = delete;
  record_writer& operator=(const record_writer&) = delete;
  ~record_writer();

  // Writes a record up to its key. The caller then writes `tail_bytes`: the encoded key, value and headers.
  void start_record(std::int8_t attributes, std::int64_t timestamp_delta, std::int32_t offset_delta,
                    std::size_t tail_bytes);
  void write(bytes_view bytes);
  // Further bytes are ignored, and finish() returns the error.
  bool has_failed() const noexcept { return !status_; }
  // Ends the stream with `last`, which is not copied if it is the only content.
  result<void> finish(bytes_view last = {});

 private:
  result<void> compress_pending(bool is_last);

  compression how_;
  compressor& small_streams_;
  std::vector<std::byte>& out_;
  std::size_t limit_bytes_;
  std::vector<std::byte> pending_;
  std::unique_ptr<packer> stream_;  // null until the first part is compressed
  result<void> status_;
};

}  // namespace jackdaw::protocol
