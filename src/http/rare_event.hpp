// For log lines about what clients can cause as often as they like.
#pragma once

#include <chrono>

namespace jackdaw::http {

class rare_event {
 public:
  // Whether the last time that this was true is ten seconds ago.
  bool is_worth_a_line() noexcept {
    const auto now = std::chrono::steady_clock::now();
    if (was_logged_ && now - logged_at_ < std::chrono::seconds(10)) return false;
    logged_at_ = now;
    return was_logged_ = true;
  }

 private:
  std::chrono::steady_clock::time_point logged_at_{};
  bool was_logged_ = false;
};

}  // namespace jackdaw::http
