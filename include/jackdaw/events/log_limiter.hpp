// Limits the log lines of each event type per time window, and summarizes the rest.
#pragma once

#include <chrono>
#include <map>
#include <set>

#include "jackdaw/events/event.hpp"

namespace jackdaw::events {

// A summary stands for the same change to many resources. The summaries of admin changes list every resource, so that a
// client can't hide a change in a flood of others.
class log_limiter {
 public:
  static constexpr duration window = std::chrono::seconds(5);

  // Returns the lines to log now: the event itself, a summary that is full, or nothing.
  event_list add(const event& e);
  // Returns the remaining summaries, and starts a new window.
  event_list end_window();

 private:
  static constexpr std::size_t summaries_max = 10;  // for each type

  struct summary {
    std::vector<field> change;  // the fields that its events have in common
    std::int64_t events = 0;
    std::int64_t partitions = 0;
    std::set<std::string> names{};
    std::size_t name_bytes = 0;

    bool has_room_for(const std::string& name) const;
    event to_event(event_type type) const;
  };
  struct type_state {
    std::size_t logged = 0;
    std::vector<summary> summaries;

    // Null if there are too many.
    summary* summary_for(const std::vector<field>& change);
  };

  std::map<event_type, type_state> by_type_;
};

}  // namespace jackdaw::events
