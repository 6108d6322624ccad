// For log lines about what clients can cause as often as they like.
#pragma once

#include <chrono>

#include "jackdaw/base/say_once.hpp"

namespace jackdaw::http {

class rare_event {
 public:
  // True at most once in ten seconds.
  bool is_worth_a_line() {
    return said_.should_say("", time_point{std::chrono::steady_clock::now().time_since_epoch()});
  }

 private:
  say_once said_{say_once_limits{.again_after = std::chrono::seconds(10)}};
};

}  // namespace jackdaw::http
