// Whether a disk that refused a write takes writes again: a worker tries the log's next write in a file of its own.
#pragma once

#include <cstdint>
#include <string>

#include "jackdaw/base/backoff.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::broker {

enum class disk_verdict : std::uint8_t {
  refuses_all,   // even a small write at the beginning of a file
  refuses_some,  // larger writes, or files of the log's size; or there is no room to spare
  takes_writes,
};

// Whether a hundredth of the disk stays free after a write: with less, other logs would soon reject writes.
bool has_room_to_spare(log::disk& d, const std::string& directory, std::uint64_t after_bytes = 0);

struct disk_trial {
  std::string directory;            // one of log.dirs
  std::string log;                  // the directory of a log there that was refused
  std::uint64_t segment_bytes = 0;  // the log's files get no larger
  shard_id requester;               // each shard has a file of its own

  disk_verdict run(log::disk& d) const;
};

// When the next trial is due. A disk that refuses again soon after it had taken writes is left alone for longer each
// time, so that its replicas don't come and go.
class trial_pauses {
 public:
  static constexpr duration shortest = std::chrono::seconds(1);
  static constexpr duration longest = std::chrono::minutes(1);

  // The disk refused a write after it had taken writes.
  void refused(time_point now) noexcept {
    const bool is_soon = took_ && now - *took_ < 10 * pause();
    relapses_ = is_soon ? relapses_ + 1 : 0;
  }
  void took(time_point now) noexcept { took_ = now; }
  duration pause() const noexcept { return backoff(shortest, longest).after(relapses_ + 1); }

 private:
  std::uint32_t relapses_ = 0;
  std::optional<time_point> took_;  // when the disk last took writes again
};

}  // namespace jackdaw::broker
