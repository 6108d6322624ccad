// A slow or saturated disk, as its node reports it (docs/development/formats/activity.md). The server log and
// `jackdaw cluster explain` describe it in the same words.
#pragma once

#include <cstdint>
#include <string>

namespace jackdaw {

struct disk_problem {
  std::string directory;
  bool has_metadata_log = false;
  bool is_slow = false;
  bool is_hung = false;  // slow, and the call is still in progress
  bool is_saturated = false;
  std::int64_t longest_call_ms = 0;   // of a slow disk: the longest recent fsync or write, or the one that hangs
  std::int64_t bytes_per_second = 0;  // of a saturated disk: what it wrote while writers were last throttled
  std::int64_t unwritten_bytes = 0;   // at the same time

  // "slow", "saturated" or "slow and saturated".
  const char* condition() const noexcept;
  // The measurements and their effect.
  std::string symptoms() const;
  std::string remedy() const;
};

// Between disk_problem and the protocol message, in either direction.
template <class From, class To>
void copy_disk_problem(const From& from, To& to) {
  to.directory = from.directory;
  to.has_metadata_log = from.has_metadata_log;
  to.is_slow = from.is_slow;
  to.is_hung = from.is_hung;
  to.is_saturated = from.is_saturated;
  to.longest_call_ms = from.longest_call_ms;
  to.bytes_per_second = from.bytes_per_second;
  to.unwritten_bytes = from.unwritten_bytes;
}

}  // namespace jackdaw
