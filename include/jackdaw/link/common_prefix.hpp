// Finds the offset at which a mirror partition and its source diverge, by a binary search over their batches. Leader
// epochs are not enough: a source that was restored from a backup can reuse them.
#pragma once

#include <optional>

#include "jackdaw/link/divergence.hpp"
#include "jackdaw/link/switchover.hpp"

namespace jackdaw::link {

class common_prefix_search {
 public:
  // `is_suspect`: the source is known to have lost records of this topic, in some partition.
  common_prefix_search(const source_offsets& source, offset mirror_end, bool is_suspect) noexcept;

  // Returns the offset at which the caller must compare the batches, or nullopt when the search is complete.
  std::optional<offset> next() const noexcept;
  void observe(tail_match match) noexcept;
  // Returns the first offset that differs, or nullopt if the logs do not diverge. If some batches cannot be compared,
  // the result can be too low, but never too high.
  std::optional<offset> diverges_at() const noexcept;

 private:
  offset low_;  // lower offsets are equal in both logs, or deleted at the source
  offset high_;
  bool has_diverged_;
  bool is_suspect_;
  bool is_first_ = true;
};

}  // namespace jackdaw::link
