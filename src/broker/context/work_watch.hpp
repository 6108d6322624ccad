// Notices when a shard was away for long: one piece of work kept it from everything else, elections among it.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

class work_watch {
 public:
  struct absence {
    duration away{};           // all of it, since the shard looked at its clock and its sockets the last time
    std::string_view longest;  // the kind of work that took most of it
    duration longest_took{};
  };

  // A batch of events, whose time is this.
  void batch_began(time_point now) noexcept {
    if (now == began_) return;
    began_ = since_ = now;
    longest_took_ = {};
    longest_ = what_ = "timers and cross-shard messages";
  }
  // Other work begins. The text outlives this object.
  void begins(std::string_view what, time_point now) noexcept {
    note(now);
    what_ = what;
  }
  // Called at the batch's end. Of many absences, one in a second is told.
  std::optional<absence> batch_ended(time_point now) noexcept {
    note(now);
    if (now - began_ <= reported_from || now < next_) return std::nullopt;
    next_ = now + std::chrono::seconds(1);
    return absence{now - began_, longest_, longest_took_};
  }

 private:
  static constexpr duration reported_from = std::chrono::milliseconds(100);

  void note(time_point now) noexcept {
    if (now - since_ > longest_took_) {
      longest_took_ = now - since_;
      longest_ = what_;
    }
    since_ = now;
  }

  time_point began_{};
  time_point since_{};
  time_point next_{};
  std::string_view what_;
  std::string_view longest_;
  duration longest_took_{};
};

}  // namespace jackdaw::broker
