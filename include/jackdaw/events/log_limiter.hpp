// Limits the log lines of each event type per time window, and summarizes the rest.
#pragma once

#include <chrono>
#include <map>

#include "jackdaw/events/event.hpp"

namespace jackdaw::events {

class log_limiter {
 public:
  static constexpr duration window = std::chrono::seconds(5);

  // Whether the event gets its own log line. If not, it is counted in a summary.
  bool admit(const event& e);
  // Returns one summary for each type and principal with suppressed events, and starts a new window.
  event_list end_window();

 private:
  // Further principals share one summary.
  static constexpr std::size_t principals_max = 10;

  struct summary {
    std::int64_t events = 0;
    std::int64_t partitions = 0;
    std::string first;  // topic or group
    std::string last;
  };
  struct type_state {
    std::size_t logged = 0;
    std::map<std::string, summary> by_principal;
  };

  std::map<event_type, type_state> by_type_;
};

}  // namespace jackdaw::events
