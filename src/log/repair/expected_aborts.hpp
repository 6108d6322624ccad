// The entries that a closed segment's .txnindex must have, derived from its batches and the snapshot at its base.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "producer_replay.hpp"

namespace jackdaw::log {

class expected_aborts {
 public:
  // Null if the index can rightly differ from a replay, as after a compaction. Does no I/O.
  static std::shared_ptr<expected_aborts> prepare(const partition_log& log, std::size_t segment);
  expected_aborts(const partition_log& log, offset_range offsets);

  // Call it before the first batch.
  result<void> load(disk& d);
  // Takes the segment's intact batches in order, and ignores repeated ones. Only a control batch needs more than its
  // header.
  void add(const protocol::batch_view& batch);
  // Null unless the snapshot and all batches were intact.
  const std::vector<aborted_transaction>* entries() const noexcept;
  // False if entries() is null, or the file cannot be read now.
  bool contradict_index(disk& d) const;

 private:
  std::string directory_;
  offset_range offsets_;
  offset log_start_;
  producer_replay replay_;
  bool is_complete_ = false;
};

}  // namespace jackdaw::log
