// The state that a look-up by time takes to a worker thread.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/log/read.hpp"
#include "segment.hpp"

namespace jackdaw::log {

struct timestamp_lookup::candidates {
  candidates(disk& on, std::string where) : d(on), directory(std::move(where)) {}

  disk& d;
  std::string directory;
  std::vector<segment> segments;  // copies, oldest first: the log goes on with its own
  timestamp_ms target{-1};
  bool wants_largest = false;  // then `target` isn't used
  offset from;
  offset upper_bound;
  offset reached;  // of the search
  bool is_truncating = false;

  void take_from(const std::vector<segment>& all);
};

}  // namespace jackdaw::log
