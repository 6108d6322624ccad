// How a log refers to its log directory's journal (journal.hpp).
#pragma once

#include <cstdint>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::log {

// A random name for a log while it only grows. A truncation ends the name, and with it all of its journal entries.
// 0 is none.
using journal_id = strong<struct journal_id_tag, std::uint64_t>;

// A batch boundary in a log, at which a journal entry can start.
struct journal_mark {
  offset at = no_offset;
  offset segment = no_offset;  // its base offset
  std::uint64_t position = 0;
  std::uint32_t previous_crc = 0;
};

class recovered_journal;

}  // namespace jackdaw::log
