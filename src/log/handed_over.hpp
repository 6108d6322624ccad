// The file `handed-over` in a partition's directory: what the checkpoints of the data directory are to say of a log
// that has just moved there, or has lost segments. The checkpoints are written some time later.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

inline constexpr std::string_view handed_over_name = "handed-over";

struct handed_over {
  offset log_start{0};
  offset recovery_point{0};
  offset high_watermark{0};
  offset cleaned_to{0};

  std::string encode() const;
  // Nothing if there is no such file.
  static result<std::optional<handed_over>> read(disk& d, const std::string& directory);
};

// Durably, and creates the file if needed.
result<void> raise_handed_over(disk& d, const std::string& directory, offset handed_over::*field, offset value);

// Removes the file, since the log is being cut to less than it says: from now on the checkpoints alone count.
result<void> forget_handed_over(disk& d, const std::string& directory);

}  // namespace jackdaw::log
