// Finds a batch with a corrupt leader epoch, which no checksum covers. The epoch history has no checksum either, so it
// counts only if the batch also contradicts an adjacent batch, and the history's epoch fits between both neighbors.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

class epoch_check {
 public:
  // For the batches of one segment. Does no I/O.
  epoch_check(const partition_log& log, std::size_t index);

  struct batch_epochs {
    offset last_offset;
    std::uint64_t end_position = 0;
    leader_epoch epoch;
    leader_epoch previous;  // of the intact batch before it in the segment; -1 without one
  };
  // On any thread. The epoch that the batch must have, if its own is provably wrong. Nothing for the log's last batch,
  // and in an imported log, where epochs can decrease.
  std::optional<leader_epoch> correction(disk& d, const batch_epochs& batch) const;

 private:
  std::optional<leader_epoch> epoch_after(disk& d, const batch_epochs& batch) const;

  leader_epochs history_;
  std::string directory_;
  std::string path_;       // empty until a rewritten segment has its final name
  std::string next_path_;  // also empty for the active segment
  std::uint64_t size_bytes_ = 0;
};

}  // namespace jackdaw::log
