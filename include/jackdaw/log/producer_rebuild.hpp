// Opening and truncating a log replay its newest batches, and skip those that are corrupt. Such a log stays usable, but
// until a rebuild has completed its producer state:
//   - It writes no producer snapshot, so a restart repeats the replay.
//   - Its last stable offset stays below every transaction whose outcome may be wrong.
//   - It rejects, with a retriable error, the batches of producers whose sequence may be unknown.
//   - The caller must not compact it, or move it to another data directory.
#pragma once

#include <cstdint>
#include <memory>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

struct producer_replay;

// The first offset that the producer state lacks; otherwise no_offset.
offset first_unreplayed(const partition_log& log) noexcept;
// Whether a segment was rewritten since that replay.
bool is_replay_outdated(const partition_log& log) noexcept;

// Repeats the replay while the log continues to grow. The log must not be truncated meanwhile.
class producer_rebuild {
 public:
  // Only if the log has unreplayed batches.
  producer_rebuild(const partition_log& log, timestamp_ms now);
  producer_rebuild(const producer_rebuild&) = delete;
  producer_rebuild& operator=(const producer_rebuild&) = delete;
  ~producer_rebuild();

  // Returns true once the log has the new state, which can have skipped batches again. Otherwise call run(), and then
  // this again. Reads up to 1 MiB of the newest batches. errc::busy if a segment was deleted or replaced meanwhile.
  result<bool> advance(partition_log& log);
  // On any thread. Replays one segment.
  result<void> run(disk& d);

 private:
  std::string directory_;
  std::uint32_t compactions_;
  timestamp_ms now_;
  offset log_start_;
  std::unique_ptr<producer_replay> replay_;
  std::unique_ptr<segment> segment_;  // a copy of the one that run() replays
};

}  // namespace jackdaw::log
