// The batches of a segment, each whole and checked, since compaction must not copy damaged batches.
#pragma once

#include <memory>
#include <optional>

#include "batch_scan.hpp"
#include "segment.hpp"

namespace jackdaw::log {

class segment_reader {
 public:
  // From the batch on that starts at `position`. errc::not_found if the file has gone.
  result<void> open(disk& d, const std::string& directory, segment& s, std::uint64_t position = 0);
  void close() noexcept {
    batches_.reset();
    file_.reset();
  }
  bool is_open() const noexcept { return batches_.has_value(); }

  // Null at the end; the batch lasts until the next call. errc::corrupt.
  result<const protocol::batch_view*> next();
  offset corrupt_at() const noexcept { return corrupt_at_; }  // no_offset until next() finds a corrupt batch
  std::uint64_t position() const noexcept { return batches_->position(); }
  std::uint64_t next_position() const noexcept { return batches_->next_position(); }

 private:
  std::shared_ptr<file> file_;
  std::optional<batch_stream> batches_;
  offset base_;
  offset next_;
  offset end_;
  offset corrupt_at_ = no_offset;
};

}  // namespace jackdaw::log
