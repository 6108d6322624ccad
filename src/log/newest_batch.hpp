// A copy of a leader's newest batch, kept until it is committed. It saves each reader that keeps up a system call.
#pragma once

#include <cstdint>
#include <memory>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

// A read-only file that has these bytes at `position`.
std::shared_ptr<file> copy_to_memory(bytes_view batch, std::uint64_t position);

class newest_batch {
 public:
  // Copies only a small batch, and only if its predecessor was read before its release. A log without
  // readers that keep up therefore copies nothing.
  void appended(bytes_view batch, std::uint64_t position);
  // The batch is committed and delivered, or truncated.
  void release() noexcept {
    copy_.reset();
    is_unreplicated_ = false;
  }
  // The file from which to send the newest batch: the copy, or else `segment`.
  std::shared_ptr<file> source(std::shared_ptr<file> segment) noexcept;

 private:
  std::shared_ptr<file> copy_;
  bool is_unreplicated_ = false;
  bool was_fetched_ = false;
};

}  // namespace jackdaw::log
