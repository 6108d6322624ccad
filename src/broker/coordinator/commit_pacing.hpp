// Limits the rate of metadata log entries, and so of fsyncs, that plain offset commits cause. Pure.
//
// Pacing is free for clients that commit asynchronously or on a timer, but slows those that wait for each commit. A
// request does not show which it is, so pacing starts as a trial, and continues while the commit rate holds up.
//
//   measuring --entries are too frequent--> pacing --the rate drops, or the measurement is old--> measuring
#pragma once

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>

#include "jackdaw/base/backoff.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

class commit_pacing {
 public:
  static constexpr duration interval = std::chrono::milliseconds(6);

  time_point not_before() const noexcept { return mode_ == mode::measuring ? time_point::min() : last_ + interval; }

  void on_commit(time_point now) noexcept { last_commit_ = now; }
  // An entry with that many commits was proposed.
  void on_entry(std::size_t commits, time_point now) noexcept {
    last_ = now;
    window_.commits += static_cast<double>(commits);
    ++window_.entries;
    if (now - last_commit_ >= interval / 3) ++window_.idle_entries;
    mode_ == mode::measuring ? measure(now) : check(now);
  }

 private:
  enum class mode { measuring, trial, pacing };
  struct window {
    time_point start{};
    double commits = 0;
    int entries = 0;
    int idle_entries = 0;  // no commit arrived at the end of their wait
  };

  static constexpr int window_entries = 16;
  static constexpr duration measurement_min = std::chrono::milliseconds(30);
  static constexpr duration measurement_lifetime = std::chrono::seconds(8);
  // A measurement has this many commits, unless that takes too long.
  static constexpr double measurement_commits = 128;
  static constexpr duration measurement_max = std::chrono::seconds(1);
  static constexpr double trial_commits = 12;

  void measure(time_point now) noexcept {
    const auto elapsed = now - window_.start;
    if (window_.entries < window_entries || elapsed < measurement_min) return;
    if (window_.commits < measurement_commits && elapsed < measurement_max) return;
    if (elapsed < window_.entries * interval && now >= next_trial_) {
      mode_ = mode::trial;
      unpaced_commits_ = window_.commits;
      unpaced_time_ = elapsed;
      measured_at_ = now;
    }
    window_ = {now};
  }

  void check(time_point now) noexcept {
    const double expected = unpaced_commits_ * static_cast<double>((now - window_.start).count()) /
                            static_cast<double>(unpaced_time_.count());
    if (mode_ == mode::trial ? expected < trial_commits : window_.entries < window_entries) return;
    // Small counts vary by chance.
    const double tolerance = std::clamp(2.5 / std::sqrt(std::min(expected, unpaced_commits_)), 0.15, 0.5);
    if (window_.commits > window_.entries && window_.commits >= (1 - tolerance) * expected) {
      mode_ = now < measured_at_ + measurement_lifetime ? mode::pacing : mode::measuring;
      if (mode_ == mode::measuring) trial_backoff_.reset();
      // All clients seem to wait for their responses, so a stall may have lowered the measurement.
      if (window_.idle_entries >= window_entries) mode_ = mode::measuring;
    } else {
      next_trial_ = now + trial_backoff_.next();
      mode_ = mode::measuring;
    }
    window_ = {now};
  }

  mode mode_ = mode::measuring;
  window window_;
  time_point last_{};
  time_point last_commit_{};
  double unpaced_commits_ = 0;
  duration unpaced_time_{};
  time_point measured_at_{};
  time_point next_trial_{};
  // A failed trial delays a synchronous committer, so trials become rare.
  backoff trial_backoff_{std::chrono::milliseconds(100), std::chrono::milliseconds(3200)};
};

}  // namespace jackdaw::broker
