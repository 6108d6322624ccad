// Decides from periodic samples whether a disk is slow or saturated. Both conditions start at a higher threshold than
// they end at, so that the server log and the alerts do not flap.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "jackdaw/base/disk_problem.hpp"
#include "jackdaw/writeback/device_status.hpp"

namespace jackdaw::broker {

class disk_health {
 public:
  // The default of offsets.commit.timeout.ms. The condition ends after a minute without a device_status::slow_call.
  static constexpr duration slow_after = std::chrono::seconds(5);
  // Of throttling, without a pause of this length, and without the disk catching up.
  static constexpr duration saturated_after = std::chrono::seconds(10);
  // Without such a period.
  static constexpr duration saturation_ends_after = std::chrono::minutes(1);

  void add(const writeback::device_status& status, time_point now);

  bool is_slow() const noexcept { return problem_.is_slow; }
  bool is_saturated() const noexcept { return problem_.is_saturated; }
  // Nothing while the disk is healthy. The caller fills in the directory.
  std::optional<disk_problem> problem() const;

 private:
  void check_calls(const writeback::device_status& status);
  void check_throttling(const writeback::device_status& status, time_point now);

  disk_problem problem_;
  duration throttle_total_{};
  std::optional<time_point> last_throttled_;  // since the disk last caught up
  time_point last_saturated_;
  // Writers have been throttled since this sample, from which the next write rate is measured.
  time_point window_start_;
  std::uint64_t written_at_window_start_ = 0;
};

}  // namespace jackdaw::broker
