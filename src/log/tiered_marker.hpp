// The file `tiered` in a partition's directory: the log continues below its first segment, in tiered storage. It is
// durable before the first segment is deleted, so the log start offset doesn't depend on how recent a broker's
// checkpoints and metadata are when it opens the log.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/leader_epochs.hpp"

namespace jackdaw::log {

inline constexpr std::string_view tiered_marker_name = "tiered";

struct tiered_marker {
  std::int32_t generation = 0;
  offset log_start{0};  // a lower bound
  // The epochs below `epochs_end` override leader-epoch-checkpoint, which a flush of the previous content can still
  // replace after a restart.
  offset epochs_end{0};
  leader_epochs epochs{};

  // errc::corrupt if the content is invalid.
  static result<tiered_marker> read(disk& d, const std::string& directory);
  // These sync the directory.
  result<void> write(disk& d, const std::string& directory) const;
  // For a full disk. Opening treats an empty file like a corrupt one.
  static result<void> write_empty(disk& d, const std::string& directory);
  static result<void> remove(disk& d, const std::string& directory);

  leader_epochs continued_by(const leader_epochs& checkpoint) const;
};

}  // namespace jackdaw::log
