// The entries that a closed segment's .txnindex must have, derived from its batches and the snapshot at its base.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "producer_replay.hpp"

namespace jackdaw::log {

class expected_aborts {
 public:
  // False if the index can rightly differ from a replay, as after a compaction.
  static bool applies_to(const partition_log& log, std::size_t segment);
  // Null unless it applies. Does no I/O.
  static std::shared_ptr<expected_aborts> prepare(const partition_log& log, std::size_t segment);
  // Replaces a corrupt index of any closed segment. The entries can differ from the original ones, but hide the same
  // records.
  static std::shared_ptr<expected_aborts> prepare_replacement(const partition_log& log, offset_range offsets);
  expected_aborts(const partition_log& log, offset_range offsets);

  // Call it before the first batch.
  result<void> load(disk& d);
  // Takes the segment's intact batches in order, and ignores repeated ones. Only a control batch needs more than its
  // header.
  void add(const protocol::batch_view& batch);
  // For a replacement, after the last batch: only the old index has the outcome of a discarded marker.
  result<void> finish(disk& d);
  // Null unless the snapshot and all batches were intact.
  const std::vector<aborted_transaction>* entries() const noexcept;
  // False if entries() is null, or the file cannot be read now.
  bool contradict_index(disk& d) const;

 private:
  std::string directory_;
  offset_range offsets_;
  offset log_start_;
  producer_replay replay_;
  std::optional<snapshot_lookup> earlier_;  // only for a replacement
  bool is_complete_ = false;
};

}  // namespace jackdaw::log
