// Reads a file that may have bad sectors, or be too short. What is missing reads as zeros.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

class salvaging_reader {
 public:
  salvaging_reader(std::shared_ptr<file> f, std::uint64_t end) noexcept : file_(std::move(f)), end_(end) {}

  // Valid until the next call. errc::io if so many pages fail that the disk itself is failing.
  result<bytes_view> read(std::uint64_t position, std::uint64_t size);
  bool has_failed_in(std::uint64_t position, std::uint64_t size) const noexcept;
  file& source() const noexcept { return *file_; }

 private:
  result<void> read_pages();

  std::shared_ptr<file> file_;
  std::uint64_t end_;
  std::uint64_t position_ = 0;  // of buffer_
  std::vector<std::byte> buffer_;
  std::set<std::uint64_t> failed_pages_;
};

}  // namespace jackdaw::log
