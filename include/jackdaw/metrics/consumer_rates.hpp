// How fast groups read, from one scrape to the next. One thread at a time.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "jackdaw/base/time.hpp"

namespace jackdaw::metrics {

// A group in a topic, as far as this node leads its partitions.
struct group_position {
  std::int64_t offsets = 0;      // sum of what it committed
  std::int64_t ends = 0;         // sum of the high watermarks of the same partitions
  std::uint64_t partitions = 0;  // which they are: a number that other partitions don't have
};

struct group_pace {
  std::uint64_t consumed = 0;  // how far commits moved on, all in all
  // Until it has read all, as far as can be told by now; infinity: never, if all goes on so.
  std::optional<double> seconds_to_end;
};

class consumer_rates {
 public:
  group_pace note(std::string_view group, std::string_view topic, const group_position& at, time_point now) {
    auto& known = known_[{std::string(group), std::string(topic)}];
    const bool is_same = known.last.partitions == at.partitions;
    if (is_same && at.offsets > known.last.offsets)
      known.consumed += static_cast<std::uint64_t>(at.offsets - known.last.offsets);
    if (!is_same) known.since.reset();
    if (known.since && now - known.since->when >= shortest) measure(known, at, now);
    if (!known.since) known.since = {at, now};
    known.last = at;
    known.seen = now;
    return {known.consumed, seconds_to_end(known, at)};
  }
  // After a round over all groups: who wasn't seen for long is gone.
  void forget_old(time_point now) {
    std::erase_if(known_, [now](const auto& k) { return now - k.second.seen > longest; });
  }

 private:
  // Clients commit every five seconds.
  static constexpr duration shortest = std::chrono::seconds(10);
  static constexpr duration longest = std::chrono::minutes(10);

  struct rates {
    double read = 0;  // records a second
    double written = 0;
  };
  struct beginning {
    group_position at;
    time_point when;
  };
  struct entry {
    group_position last;
    std::uint64_t consumed = 0;
    std::optional<beginning> since;
    std::optional<rates> lately;
    time_point seen;
  };

  static void measure(entry& known, const group_position& at, time_point now) {
    const double seconds = std::chrono::duration<double>(now - known.since->when).count();
    rates r{static_cast<double>(at.offsets - known.since->at.offsets) / seconds,
            static_cast<double>(at.ends - known.since->at.ends) / seconds};
    if (known.lately) r = {(r.read + known.lately->read) / 2, (r.written + known.lately->written) / 2};
    known.lately = r;
    known.since.reset();
  }
  // What is read between two commits isn't behind.
  static std::optional<double> seconds_to_end(const entry& known, const group_position& at) {
    const auto lag = static_cast<double>(at.ends - at.offsets);
    if (lag <= 0) return 0;
    if (!known.lately) return std::nullopt;
    const auto& r = *known.lately;
    if (lag <= r.read * std::chrono::duration<double>(shortest).count()) return lag / r.read;
    return r.read > r.written ? lag / (r.read - r.written) : std::numeric_limits<double>::infinity();
  }

  std::map<std::pair<std::string, std::string>, entry> known_;
};

}  // namespace jackdaw::metrics
