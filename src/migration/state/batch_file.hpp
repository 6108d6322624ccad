// Reads and verifies the batches of a segment or snapshot file through a buffer.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::migration {

class batch_file {
 public:
  static result<batch_file> open(log::disk& disk, const std::string& path);

  std::uint64_t size() const noexcept { return size_; }
  // Nothing if no complete batch with a correct CRC starts at `position`. The view is valid until the next call.
  result<std::optional<protocol::batch_view>> batch_at(std::uint64_t position);
  // Whether a valid batch that could follow offset `next` starts anywhere after `position`.
  result<bool> has_batch_after(std::uint64_t position, offset next);
  // The range must be inside the file.
  result<bytes_view> read(std::uint64_t position, std::size_t length);

 private:
  std::shared_ptr<log::file> file_;
  std::uint64_t size_ = 0;
  std::vector<std::byte> window_;
  std::uint64_t window_position_ = 0;
};

}  // namespace jackdaw::migration
