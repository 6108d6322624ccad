// What happens to a checkpointed log start offset that may be another topic's. Pure. It needs the recovered log end
// offset, so log_opening.cpp calls it after recovery.
#pragma once

#include <cstdint>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::storage {

enum class log_start_action : std::uint8_t { keep, advance, reject };

// An offset beyond the log end offset is another topic's, or a power failure has lost the records before it.
inline log_start_action decide_log_start(offset uncertain_start, offset log_start, offset log_end) {
  if (uncertain_start > log_end) return log_start_action::reject;
  return uncertain_start > log_start ? log_start_action::advance : log_start_action::keep;
}

}  // namespace jackdaw::storage
