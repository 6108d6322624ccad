// A log that was opened with a gap before its last batch (log/last_batch.hpp). A fetch from the log end offset would
// skip any records that the leader has in the gap, so a follower first fetches from the start of the gap. It is
// no missing_range, because it is served, and is verified by its checksum.
#pragma once

#include "jackdaw/log/last_batch.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {

class unverified_batch final : public partition_attachment {
 public:
  static void set(partition& p, std::optional<log::batch_after_gap> batch) {
    auto& self = p.attachment<unverified_batch>();
    self.batch_ = batch;
    self.truncations_ = p.log().truncations();
  }
  // Null once the batch is verified, or the log's end has changed.
  static const log::batch_after_gap* of(const partition& p) {
    const auto* self = p.find_attachment<unverified_batch>();
    if (self == nullptr || !self->batch_ || self->truncations_ != p.log().truncations()) return nullptr;
    return self->batch_->end == p.log().log_end_offset() ? &*self->batch_ : nullptr;
  }

 private:
  std::optional<log::batch_after_gap> batch_;
  std::uint64_t truncations_ = 0;
};

}  // namespace jackdaw::broker
