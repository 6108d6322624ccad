// Keeps a cause that comes again and again from filling the log. Pure: the caller passes the time.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "jackdaw/base/time.hpp"

namespace jackdaw {

struct say_once_limits {
  std::size_t keys_max = 1;  // 1: a line is said whenever it differs from the last one
  duration again_after = duration::max();
  // A new key past `keys_max` replaces all known keys. False: it isn't said, for keys that clients can invent.
  bool forgets_when_full = true;
};

// Used on one thread.
class say_once {
 public:
  say_once() = default;
  explicit say_once(const say_once_limits& limits) noexcept : limits_(limits) {}

  // Whether the line about `key` is to be logged. If so it counts as said at `now`, which only `again_after` needs.
  bool should_say(std::string_view key, time_point now = {}) {
    if (const auto known = said_at_.find(key); known != said_at_.end()) {
      if (now - known->second < limits_.again_after) return false;
      known->second = now;
      return true;
    }
    if (said_at_.size() >= limits_.keys_max) {
      if (!limits_.forgets_when_full) return false;
      said_at_.clear();
    }
    said_at_.emplace(key, now);
    return true;
  }
  bool is_empty() const noexcept { return said_at_.empty(); }
  void clear() noexcept { said_at_.clear(); }

 private:
  say_once_limits limits_;
  std::map<std::string, time_point, std::less<>> said_at_;
};

}  // namespace jackdaw
