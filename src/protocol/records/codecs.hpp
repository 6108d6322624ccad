// The interfaces by which compressor and decompressor use the codecs, each of which has a file of its own.
#pragma once

#include <memory>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/protocol/compression.hpp"

namespace jackdaw::protocol {

// The position of some bytes in their stream. By default they are all of it.
struct stream_part {
  bool is_first = true;
  bool is_last = true;
};

class packer {
 public:
  virtual ~packer() = default;
  // Appends a part of a stream to its earlier parts. `level` is in the codec's range.
  virtual result<void> append(int level, bytes_view in, stream_part part, std::vector<std::byte>& out) = 0;
};

class unpacker {
 public:
  virtual ~unpacker() = default;
  virtual result<void> open(bytes_view in) = 0;
  // At least one byte; 0 at the end.
  virtual result<std::size_t> read(mutable_bytes out) = 0;
  // Called when the stream is read no further: memory that only a large one needs is given back.
  virtual void close() {}
};

// The level for packer::append(); errc::invalid_argument if it is out of range.
result<int> checked_level(const compression& how);

// Null for codec::none.
std::unique_ptr<packer> make_packer(codec c);
std::unique_ptr<packer> make_gzip_packer();
std::unique_ptr<packer> make_snappy_packer();
std::unique_ptr<packer> make_lz4_packer();
std::unique_ptr<packer> make_zstd_packer();

std::unique_ptr<unpacker> make_gzip_unpacker();
std::unique_ptr<unpacker> make_snappy_unpacker(std::size_t block_limit_bytes);
std::unique_ptr<unpacker> make_lz4_unpacker(bool ignore_header_checksum);
std::unique_ptr<unpacker> make_zstd_unpacker(std::size_t block_limit_bytes);

// All of an opened stream, appended to `out`; errc::too_large beyond `limit_bytes`.
result<void> read_all(decompressor& from, std::size_t limit_bytes, std::vector<std::byte>& out);

}  // namespace jackdaw::protocol
